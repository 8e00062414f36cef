package io.holdfast.queue.redis;

import io.holdfast.core.Since;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.catalog.QueueDefinition;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The copy of the queue catalog in the mirror. */
final class MirroredQueues {

    private static final Logger LOG = LoggerFactory.getLogger(MirroredQueues.class);

    /**
     * The mirrored settings of a queue.
     *
     * @param birth the version at which the queue was created, which distinguishes it from an earlier queue of the
     *     same name
     */
    record MirroredSettings(long birth, QueueSettings settings) {}

    /** The settings that an entry of an earlier version may lack. */
    private static final List<String> LATER_SETTINGS = Arrays.stream(QueueSettings.class.getRecordComponents())
            .filter(setting -> setting.isAnnotationPresent(Since.class))
            .map(RecordComponent::getName)
            .toList();

    private final MirrorStore store;
    private final JsonMapper mapper;
    private final ObjectNode defaults;

    MirroredQueues(MirrorStore store, JsonMapper mapper) {
        this.store = store;
        this.mapper = mapper;
        defaults = mapper.<ObjectNode>valueToTree(QueueSettings.DEFAULT).retain(LATER_SETTINGS);
    }

    /** The names of the mirrored queues, with their entries as JSON. */
    Map<String, String> read() {
        return store.queues();
    }

    /** The settings of all queues in the mirror. */
    Map<QueueName, QueueSettings> settings() {
        var all = new TreeMap<QueueName, QueueSettings>();
        read().forEach((name, kept) -> all.put(new QueueName(name), parse(kept).settings()));
        return all;
    }

    private MirroredSettings parse(String kept) {
        ObjectNode tree = mapper.readValue(kept, ObjectNode.class);
        defaults.forEachEntry(tree.withObjectProperty("settings")::putIfAbsent);
        return mapper.treeToValue(tree, MirroredSettings.class);
    }

    /** Updates the mirror to match the catalog, which must have been read after {@code mirrored}. */
    void write(Map<String, String> mirrored, List<QueueDefinition> catalog) {
        var permanent = new TreeMap<String, QueueDefinition>();
        catalog.stream()
                .filter(queue -> queue.settings().session() == null)
                .forEach(queue -> permanent.put(queue.queue().value(), queue));
        store.putManifest(Map.of(MirrorManifest.QUEUES, (long) permanent.size()));
        // Removals come first, because a full Redis refuses additions.
        mirrored.forEach((name, seen) -> {
            if (!permanent.containsKey(name) && store.forgetQueue(name, seen)) {
                forgetStreams(name, seen, List.of());
            }
        });
        permanent.forEach((name, queue) -> {
            var entry = mapper.writeValueAsString(new MirroredSettings(queue.birth(), queue.settings()));
            var seen = mirrored.get(name);
            if (!entry.equals(seen)) {
                if (seen != null) {
                    forgetStreams(name, seen, MirrorStream.of(queue.queue(), queue.settings()));
                }
                store.putQueue(name, entry);
            }
        });
    }

    private void forgetStreams(String queue, String seen, List<MirrorStream> inUse) {
        try {
            MirrorStream.of(new QueueName(queue), parse(seen).settings()).stream()
                    .filter(stream -> !inUse.contains(stream))
                    .forEach(store::forget);
        } catch (JacksonException | IllegalArgumentException e) {
            LOG.warn("mirror: the entry of a queue cannot be parsed queue={}", queue, e);
        }
    }
}

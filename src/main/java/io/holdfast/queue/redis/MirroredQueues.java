package io.holdfast.queue.redis;

import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueDefinition;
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

    private static final String MODE = "deduplicationMode";

    private final MirrorStore store;
    private final JsonMapper mapper;

    MirroredQueues(MirrorStore store, JsonMapper mapper) {
        this.store = store;
        this.mapper = mapper;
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
        tree.withObjectProperty("settings")
                .putIfAbsent(MODE, mapper.valueToTree(QueueSettings.DEFAULT.deduplicationMode()));
        return mapper.treeToValue(tree, MirroredSettings.class);
    }

    /** Leaves out the default mode, so that versions which do not know the setting can read the mirror. */
    private String format(QueueDefinition queue) {
        ObjectNode tree = mapper.valueToTree(new MirroredSettings(queue.birth(), queue.settings()));
        if (queue.settings().deduplicationMode() == QueueSettings.DEFAULT.deduplicationMode()) {
            tree.withObjectProperty("settings").remove(MODE);
        }
        return mapper.writeValueAsString(tree);
    }

    /** Updates the mirror to match the catalog, which must have been read after {@code mirrored}. */
    void write(Map<String, String> mirrored, List<QueueDefinition> catalog) {
        var gone = new TreeMap<>(mirrored);
        for (var queue : catalog) {
            var name = queue.queue().value();
            var kept = format(queue);
            if (!kept.equals(gone.remove(name))) {
                store.putQueue(name, kept);
            }
        }
        gone.forEach(this::forget);
    }

    private void forget(String queue, String seen) {
        if (!store.forgetQueue(queue, seen)) {
            return;
        }
        try {
            for (int number = 0; number < parse(seen).settings().shards(); number++) {
                store.forget(new Shard(new QueueName(queue), number));
            }
        } catch (JacksonException | IllegalArgumentException e) {
            LOG.warn("mirror: the entry of a queue cannot be parsed queue={}", queue, e);
        }
    }
}

package io.holdfast.queue.redis;

import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What the mirror should contain, as recorded in Redis, so that a restore can name what it lacks: the number of queues,
 * and for each stream the message number that it must have reached. A field is absent until its part was mirrored.
 */
record MirrorManifest(Map<String, String> fields) {

    /** The field with the number of queues. The name of a stream differs from it by a colon. */
    static final String QUEUES = "queues";

    /**
     * Describes each part that the mirror lacks. Nothing is known without a manifest: nodes below level 8 write none.
     *
     * @param queues the queues in the mirror
     */
    List<String> missing(MirrorStore store, Map<QueueName, QueueSettings> queues) {
        var missing = new ArrayList<String>();
        if (fields.isEmpty()) {
            return missing;
        }
        var count = fields.get(QUEUES);
        if (count == null) {
            missing.add("an unknown number of queues");
        } else if (Long.parseLong(count) > queues.size()) {
            missing.add((Long.parseLong(count) - queues.size()) + " of " + count + " queues");
        }
        if (store.sequences().isEmpty()) {
            missing.add("the last fencing token");
        }
        queues.forEach((queue, settings) -> {
            for (var stream : MirrorStream.of(queue, settings)) {
                var required = fields.get(stream.name());
                if (required == null || store.extent(stream).last() < Long.parseLong(required)) {
                    missing.add(
                            "messages of " + queue + " (shard " + stream.shard().number() + ")");
                }
            }
        });
        return missing;
    }
}

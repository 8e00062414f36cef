package io.holdfast.queue.redis;

import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.Shard;
import io.holdfast.queue.TopicName;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the Redis stream of a shard. Its ids are message numbers, which grow only within one data group, so a queue
 * that is recreated under another topic gets another stream.
 */
record MirrorStream(Shard shard, @Nullable TopicName topic) {

    static List<MirrorStream> of(QueueName queue, QueueSettings settings) {
        return IntStream.range(0, settings.shards())
                .mapToObj(number -> new MirrorStream(new Shard(queue, number), settings.topic()))
                .toList();
    }

    /** The end of the stream's key, such as {@code jobs:0}. */
    String name() {
        var suffix = topic == null ? "" : "@" + URLEncoder.encode(topic.value(), StandardCharsets.UTF_8);
        return shard.queue() + ":" + shard.number() + suffix;
    }
}

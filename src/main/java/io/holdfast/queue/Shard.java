package io.holdfast.queue;

import io.holdfast.core.Bounds;
import org.jspecify.annotations.Nullable;

/**
 * A partition of a queue. All messages of a message group are in one shard, and each shard is in one data group.
 *
 * @param number counted from 0
 */
public record Shard(QueueName queue, int number) implements Comparable<Shard> {

    public Shard {
        Bounds.check("shard", number, 0, QueueLimits.SHARDS_MAX - 1);
    }

    /**
     * The name whose hash selects the data group. The subscriptions of a topic share a group, so that one command can
     * publish to all of them.
     *
     * @param topic the topic to which the queue subscribes, if any
     */
    public String placementKey(@Nullable TopicName topic) {
        return topic == null ? queue.value() : topic.value();
    }

    @Override
    public int compareTo(Shard other) {
        int byQueue = queue.compareTo(other.queue);
        return byQueue != 0 ? byQueue : Integer.compare(number, other.number);
    }

    @Override
    public String toString() {
        return queue + "/" + number;
    }
}

package io.holdfast.queue;

import io.holdfast.core.Event;
import io.holdfast.core.Topic;
import org.jspecify.annotations.Nullable;

/** Events of a queue shard and its messages. */
public sealed interface QueueEvent extends Event {

    Shard shard();

    @Override
    default Topic topic() {
        return new QueueWatch(shard().queue());
    }

    /** Topic of a queue's events, except {@link Available}, which has the topic {@link QueueTopic}. */
    record QueueWatch(QueueName queue) implements Topic {}

    /**
     * More messages can be received than before.
     *
     * @param count lower bound of how many further receives can succeed now
     */
    record Available(Shard shard, int count) implements QueueEvent {

        @Override
        public Topic topic() {
            return new QueueTopic(shard);
        }
    }

    record ShardMade(Shard shard, long birth) implements QueueEvent {}

    /** @param messages how many messages the shard had */
    record ShardDropped(Shard shard, long birth, long messages) implements QueueEvent {}

    /**
     * A message became a dead letter.
     *
     * @param reason {@code failures}, {@code attempts}, {@code expired}, {@code group}, {@code buried}, or the reason
     *     that the consumer gave
     */
    record Buried(Shard shard, long message, @Nullable String group, String reason) implements QueueEvent {}

    /**
     * Messages were deleted because their time to live had expired, or because they had been dead for the queue's
     * {@code keepDead}.
     */
    record Expired(Shard shard, int messages) implements QueueEvent {}

    record Cancelled(Shard shard, long message) implements QueueEvent {}

    record Purged(Shard shard, int messages) implements QueueEvent {}

    /** The pause of a shard changed; both are false when it was resumed. */
    record Paused(Shard shard, boolean sending, boolean receiving) implements QueueEvent {}

    /** @param total dead messages when the task began */
    record RedriveBegun(Shard shard, String task, long total) implements QueueEvent {}

    /** @param cancelled whether the task was cancelled before it had checked all dead letters */
    record RedriveEnded(Shard shard, String task, long redriven, boolean cancelled) implements QueueEvent {}

    /** Topic on which receives wait: the shard may have a message to receive. */
    record QueueTopic(Shard shard) implements Topic {}
}

package io.holdfast.client;

import org.jspecify.annotations.Nullable;

/** The queue of a {@link Prefetcher}. The default methods describe a durable queue, which is never replaced. */
interface PrefetchSource {

    /** Returns the queue without blocking, or null if it has to be restored. */
    @Nullable
    MessageQueue queue();

    /** Replaces a lost queue. Called on a thread of the application, because it runs the gap listeners. */
    default void restore(Wait wait) throws InterruptedException {}

    /** Records that the queue no longer exists, and returns whether it can be restored. */
    default boolean onMissing(MessageQueue queue) {
        return false;
    }

    /** Returns false if the message came from a queue that has since been lost. */
    default boolean isCurrent(ReceivedMessage message) {
        return true;
    }
}

package io.holdfast.queue.catalog;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.Result;
import io.holdfast.core.Since;
import io.holdfast.queue.TopicName;
import org.jspecify.annotations.Nullable;

/** Results of {@link QueueCatalogCommand}. */
public sealed interface QueueCatalogResult extends Result {

    /**
     * The queue has the given settings.
     *
     * @param birth the version at which it was created
     * @param version the version at which its settings last changed
     * @param created whether this command created it
     */
    record Defined(long birth, long version, boolean created) implements QueueCatalogResult {}

    /**
     * The queue was removed from the catalog.
     *
     * @param shards how many shards the queue had
     * @param topic the topic to which it subscribed, if any
     */
    record Deleted(
            long birth,
            int shards,
            @Since(FeatureBound.TOPICS) @Nullable TopicName topic) implements QueueCatalogResult {}

    record Refused(Reason reason) implements QueueCatalogResult {

        @Override
        public boolean isTemporary() {
            return switch (reason) {
                case QUEUES_MAX, QUOTA, SUBSCRIPTIONS_MAX, TEMPORARY_SUBSCRIPTIONS_MAX, SESSION_QUEUES_MAX -> true;
                default -> false;
            };
        }
    }

    /** Why a command changed nothing. */
    enum Reason {
        NO_QUEUE,
        /** The condition on the version does not hold. */
        VERSION_DIFFERS,
        /** A queue keeps the number of shards it was created with. */
        SHARDS_FIXED,
        QUEUES_MAX,
        /** The principal has created as many queues as it may. */
        QUOTA,
        SUBSCRIPTIONS_MAX,
        SESSION_QUEUES_MAX,
        TOPIC_FIXED,
        SESSION_FIXED,
        /** The groups of a queue stay ordered or unordered. */
        ORDERING_FIXED,
        TEMPORARY_SUBSCRIPTIONS_MAX
    }
}

package io.holdfast.queue.catalog;

import io.holdfast.core.Result;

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
     */
    record Deleted(long birth, int shards) implements QueueCatalogResult {}

    record Refused(Reason reason) implements QueueCatalogResult {}

    /** Why a command changed nothing. */
    enum Reason {
        NO_QUEUE,
        /** The condition on the version does not hold. */
        VERSION_DIFFERS,
        /** A queue keeps the number of shards it was created with. */
        SHARDS_FIXED,
        QUEUES_MAX
    }
}

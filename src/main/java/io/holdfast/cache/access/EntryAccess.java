package io.holdfast.cache.access;

import io.holdfast.cache.CacheKey;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.core.Request;

/**
 * The port for reading and changing cache entries from this node. Calls block; they are made on virtual threads. Every
 * method may throw a {@link io.holdfast.cluster.ClusterException}, but never a {@link
 * io.holdfast.cluster.NotLeaderException}.
 */
public interface EntryAccess {

    /**
     * Reads an entry, linearizably unless {@code readConsistency} allows less.
     *
     * @throws io.holdfast.cluster.NoLeaderException if no answer is available that the caller accepts
     */
    ReadResult read(CacheKey key, ReadConsistency readConsistency);

    /**
     * Determines whether the entry exists, consulting the backing store if necessary. Conditional changes can be
     * applied afterwards.
     *
     * @return false if only the backing store can tell, and it cannot be reached
     */
    default boolean settle(CacheKey key) {
        return true;
    }

    /**
     * Commits and applies a {@link io.holdfast.cache.CacheCommand} in a data group, after every copy that it
     * invalidates is gone.
     *
     * @param group the number of the data group; see {@link EntryRouter}
     * @throws io.holdfast.cluster.NoLeaderException if nothing was changed
     * @throws io.holdfast.cluster.OverloadedException if nothing was changed
     * @throws io.holdfast.cluster.OutcomeUnknownException if the command may or may not take effect; repeat it with the
     *     same idempotency key
     */
    DataGroupReply change(int group, Request request);
}

package io.holdfast.cache.protocol;

import io.holdfast.cache.CacheKey;
import org.jspecify.annotations.Nullable;

/** A one-way message from a node to a home. Each may arrive late, twice or never. */
public sealed interface MessageToHome {

    /** The term of the home that it is meant for. */
    long term();

    /** Whether a copy had been used when it was invalidated. */
    enum Use {
        /** There was no copy. */
        NONE,
        /** The copy had been read too rarely to pay for its invalidation. */
        UNUSED,
        USED
    }

    /**
     * A refresh request: the node had read the copy that was invalidated, and wants the new value. It is a read that
     * the home answers after the change.
     *
     * @param id unique among the reads of this node
     * @param incarnation the incarnation of the lease under which it was started
     */
    record RefreshRequest(long id, long incarnation) {}

    /**
     * Acknowledges that the node has no copy of the entry any more, and will not keep the results of requests in
     * flight.
     *
     * @param refreshRequest null if the node does not want the new value
     */
    record Invalidated(
            CacheKey key,
            long term,
            long round,
            Use use,
            @Nullable RefreshRequest refreshRequest) implements MessageToHome {}

    /**
     * Acknowledges that the node has no copies with those tags any more, and will not keep the results of requests in
     * flight.
     */
    record TagsInvalidated(long term, long round) implements MessageToHome {}

    /** The copy under this grant was evicted for lack of space. */
    record Evicted(CacheKey key, long term, long grant) implements MessageToHome {}
}

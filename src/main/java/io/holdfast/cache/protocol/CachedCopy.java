package io.holdfast.cache.protocol;

import io.holdfast.cache.CopyUse;

/**
 * A copy of an entry in a node's memory. It may be read while both the node's lease and the copy's own lifetime last.
 *
 * @param <V> the kind of value that is cached
 */
public final class CachedCopy<V> {

    /** The hits that pay for a copy: each saves a round trip, and its invalidation and refresh cost one each. */
    private static final int BREAK_EVEN_HITS = 2;

    private final V value;
    private final CopyGrant grant;
    private final long untilMillis;
    private volatile CopyState state;

    /** The number of reads, up to {@link #BREAK_EVEN_HITS}. A lost update affects only later grants. */
    private volatile int reads;

    /** Not synchronized: eviction tolerates a lost update. */
    private byte hits;

    CachedCopy(V value, CopyGrant grant, CopyState state, long untilMillis) {
        this.value = value;
        this.grant = grant;
        this.state = state;
        this.untilMillis = untilMillis;
    }

    public V value() {
        return value;
    }

    public CopyGrant grant() {
        return grant;
    }

    public CopyState state() {
        return state;
    }

    void become(CopyState other) {
        state = other;
    }

    /** Until when it may be read, by the node's clock; {@link Long#MAX_VALUE} if it never expires. */
    public long untilMillis() {
        return untilMillis;
    }

    /** Counts a read of the copy. */
    public void use() {
        int before = reads;
        if (before < BREAK_EVEN_HITS) {
            reads = before + 1;
        }
        if (hits < CopyUse.HITS_MAX) {
            hits++;
        }
    }

    /** Returns the number of reads since the last call, up to {@link CopyUse#HITS_MAX}. */
    public int takeHits() {
        int taken = hits;
        hits = 0;
        return taken;
    }

    boolean isUsed() {
        return reads > 0;
    }

    boolean hasPaidOff() {
        return reads >= BREAK_EVEN_HITS;
    }
}

package io.holdfast.cache.protocol;

import io.holdfast.cache.CopyUse;

/**
 * A copy of an entry in a node's memory. It may be read while both the node's lease and the copy's own lifetime last.
 *
 * @param <V> the kind of value that is cached
 */
public final class CachedCopy<V> {

    private final V value;
    private final CopyGrant grant;
    private final long untilMillis;
    private volatile CopyState state;
    private volatile boolean used;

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

    /** Marks the copy as read, which shows that it was worth keeping. */
    public void use() {
        if (!used) {
            used = true;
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
        return used;
    }
}

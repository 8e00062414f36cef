package io.holdfast.cache.protocol;

import io.holdfast.cache.protocol.CopyDirectory.Change;
import io.holdfast.cache.protocol.CopyDirectory.Entry;
import io.holdfast.cache.protocol.MessageToNode.Invalidate;
import java.util.Collection;

/**
 * Invalidates the copies of entries that a change names: tells the nodes to drop them, and repeats that until they
 * acknowledge.
 */
final class EntryInvalidations {

    /** Sentinel: the node has no unacknowledged invalidation. */
    static final long NEVER = Long.MAX_VALUE;

    private final long term;
    private final HomeEffects effects;
    private final NodeLeases leases;
    private long lastRound;

    EntryInvalidations(long term, HomeEffects effects, NodeLeases leases) {
        this.term = term;
        this.effects = effects;
        this.leases = leases;
    }

    /** Starts a round of invalidations with all nodes that may have a copy. */
    void begin(Entry entry, long nowMillis) {
        entry.awaited = entry.holders();
        entry.round = ++lastRound;
        entry.calledMillis = nowMillis;
        entry.sawUsed = false;
        entry.sawUnused = false;
        entry.unchangedReads = 0;
        sendOrders(entry, nowMillis);
    }

    private void sendOrders(Entry entry, long nowMillis) {
        entry.sentMillis = nowMillis;
        var order = new Invalidate(entry.key, term, entry.round);
        for (long rest = entry.awaited; rest != 0; rest &= rest - 1) {
            effects.send(leases.at(Long.numberOfTrailingZeros(rest)).node, order);
        }
    }

    /** Resends invalidations that have not been acknowledged for {@code resendMillis}. */
    void tick(Collection<Change> changes, long resendMillis, long nowMillis) {
        for (var change : changes) {
            for (var entry : change.entries) {
                if (entry.awaited != 0 && nowMillis - entry.sentMillis >= resendMillis) {
                    sendOrders(entry, nowMillis);
                }
            }
        }
    }

    /** Returns when the node's oldest unacknowledged invalidation was sent. */
    long owedSince(int index, Collection<Change> changes) {
        long since = NEVER;
        for (var change : changes) {
            for (var entry : change.entries) {
                if ((entry.awaited & (1L << index)) != 0) {
                    since = Math.min(since, entry.calledMillis);
                }
            }
        }
        return since;
    }
}

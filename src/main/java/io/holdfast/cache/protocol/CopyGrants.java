package io.holdfast.cache.protocol;

import io.holdfast.cache.protocol.CopyDirectory.Entry;
import io.holdfast.cache.protocol.MessageToNode.Downgrade;
import io.holdfast.cache.protocol.NodeLeases.Lease;
import org.jspecify.annotations.Nullable;

/** Decides which nodes may keep a copy of an entry, and records the grants in the directory. */
final class CopyGrants {

    private final long term;
    private final HomeEffects effects;
    private final NodeLeases leases;
    private final BulkInvalidations bulkInvalidations;
    private final Downgrades downgrades;
    private long lastGrant;

    CopyGrants(
            long term,
            HomeEffects effects,
            NodeLeases leases,
            BulkInvalidations bulkInvalidations,
            Downgrades downgrades) {
        this.term = term;
        this.effects = effects;
        this.leases = leases;
        this.bulkInvalidations = bulkInvalidations;
        this.downgrades = downgrades;
    }

    /** Grants a copy; null if the node must not keep one now. */
    @Nullable
    CopyGrant give(Entry entry, Lease lease, long nowMillis) {
        return mayKeep(entry, nowMillis) ? grant(entry, lease, nowMillis) : null;
    }

    private boolean mayKeep(Entry entry, long nowMillis) {
        return entry.isIdle()
                && nowMillis >= entry.pausedUntilMillis
                && !bulkInvalidations.isUnderWay(entry.key.cache());
    }

    private CopyGrant grant(Entry entry, Lease lease, long nowMillis) {
        // A node is not the only holder if others have requested a refresh: it would soon have to be downgraded.
        boolean alone = !entry.hasRefreshRequests() && (entry.holders() & ~(1L << lease.index)) == 0;
        int owner = entry.alone;
        if (!alone && owner >= 0) {
            var order = new Downgrade(entry.key, term, entry.grant(owner));
            downgrades.send(leases.at(owner).node, order, () -> entry.isHeldBy(owner), nowMillis);
        }
        entry.alone = alone ? lease.index : -1;
        entry.grant(lease.index, ++lastGrant);
        return new CopyGrant(term, lastGrant, lease.incarnation, alone);
    }

    /**
     * Answers the refresh requests that arrived with acknowledgements, once no change of the entry is in flight.
     *
     * @param confirmed whether one of the changes that invalidated the copies has been applied. This home proposed it
     *     after the requests had arrived, so the log proves that there was no other home at that time
     */
    void answerRefreshRequests(Entry entry, boolean confirmed, long nowMillis) {
        if (!entry.isIdle()) {
            return;
        }
        boolean mayKeep = confirmed && mayKeep(entry, nowMillis);
        var refreshRequests = entry.takeRefreshRequests();
        for (var requested : refreshRequests.entrySet()) {
            var lease = leases.at(requested.getKey());
            var refreshRequest = requested.getValue();
            boolean isLive = lease.incarnation == refreshRequest.incarnation() && lease.isLive();
            if (mayKeep && isLive && refreshRequests.size() > 1) {
                // With several requests, grant shared copies at once instead of an exclusive one followed by a
                // downgrade.
                entry.grant(lease.index, ++lastGrant);
                entry.alone = -1;
                effects.answer(
                        lease.node,
                        entry.key,
                        refreshRequest,
                        new CopyGrant(term, lastGrant, lease.incarnation, false));
            } else {
                effects.answer(
                        lease.node,
                        entry.key,
                        refreshRequest,
                        mayKeep && isLive ? grant(entry, lease, nowMillis) : null);
            }
        }
    }
}

package io.holdfast.cache.protocol;

import io.holdfast.cache.CacheName;
import io.holdfast.cache.protocol.CopyDirectory.Change;
import io.holdfast.cache.protocol.MessageToNode.InvalidateTags;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Invalidates copies for changes that do not name their entries: purges of tags, and of whole caches. The home has no
 * list of the copies with a tag, so it tells every node with a lease, whatever copies the node is known to have. Until
 * the change is applied, no node is granted a copy of any entry in the cache, because the home does not know the tags
 * of entries.
 */
final class BulkInvalidations {

    private static final class Sweep {
        final Change change;
        final InvalidationScope.Sweep what;
        final long calledMillis;
        long awaited;
        long sentMillis;

        Sweep(Change change, InvalidationScope.Sweep what, long nowMillis) {
            this.change = change;
            this.what = what;
            this.calledMillis = nowMillis;
            this.sentMillis = nowMillis;
        }
    }

    private final long term;
    private final HomeEffects effects;
    private final Map<Long, Sweep> byRound = new TreeMap<>();
    private final Map<CacheName, Integer> locked = new TreeMap<>();
    private long lastRound;

    BulkInvalidations(long term, HomeEffects effects) {
        this.term = term;
        this.effects = effects;
    }

    /** Starts the bulk invalidations of the change and returns how many of them it has to wait for. */
    int begin(Change change, NodeLeases leases, long nowMillis) {
        int waits = 0;
        for (var what : change.invalidationScope.sweeps()) {
            locked.merge(what.cache(), 1, Integer::sum);
            long round = ++lastRound;
            var sweep = new Sweep(change, what, nowMillis);
            byRound.put(round, sweep);
            sweep.awaited = leases.live();
            sendOrders(round, sweep, leases);
            waits += sweep.awaited == 0 ? 0 : 1;
        }
        return waits;
    }

    private void sendOrders(long round, Sweep sweep, NodeLeases leases) {
        var order = new InvalidateTags(sweep.what.cache(), sweep.what.tags(), term, round);
        for (long rest = sweep.awaited; rest != 0; rest &= rest - 1) {
            effects.send(leases.at(Long.numberOfTrailingZeros(rest)).node, order);
        }
    }

    boolean isUnderWay(CacheName cache) {
        return locked.containsKey(cache);
    }

    /** Records a node's acknowledgement. Returns the change if this completes the round. */
    @Nullable
    Change dropped(int index, long round) {
        var sweep = byRound.get(round);
        long bit = 1L << index;
        if (sweep == null || (sweep.awaited & bit) == 0) {
            return null;
        }
        sweep.awaited &= ~bit;
        return sweep.awaited == 0 ? sweep.change : null;
    }

    /** Removes a node that has no copies any more. Returns the change of each round that this completes. */
    List<Change> released(int index) {
        var freed = new ArrayList<Change>();
        for (var round : List.copyOf(byRound.keySet())) {
            var change = dropped(index, round);
            if (change != null) {
                freed.add(change);
            }
        }
        return freed;
    }

    /** Returns when the node's oldest unacknowledged invalidation was sent. */
    long owedSince(int index) {
        long since = EntryInvalidations.NEVER;
        for (var sweep : byRound.values()) {
            if ((sweep.awaited & (1L << index)) != 0) {
                since = Math.min(since, sweep.calledMillis);
            }
        }
        return since;
    }

    void end(Change change) {
        if (change.invalidationScope.sweeps().isEmpty()) {
            return;
        }
        byRound.values().removeIf(sweep -> sweep.change == change);
        for (var what : change.invalidationScope.sweeps()) {
            locked.computeIfPresent(what.cache(), (_, count) -> count == 1 ? null : count - 1);
        }
    }

    void tick(NodeLeases leases, long resendMillis, long nowMillis) {
        byRound.forEach((round, sweep) -> {
            if (sweep.awaited != 0 && nowMillis - sweep.sentMillis >= resendMillis) {
                sweep.sentMillis = nowMillis;
                sendOrders(round, sweep, leases);
            }
        });
    }
}

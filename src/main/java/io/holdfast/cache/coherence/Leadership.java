package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.protocol.CopyGrant;
import io.holdfast.cache.protocol.HomeAgent;
import io.holdfast.cache.protocol.HomeEffects;
import io.holdfast.cache.protocol.HomeSettings;
import io.holdfast.cache.protocol.MessageToHome;
import io.holdfast.cache.protocol.MessageToNode;
import io.holdfast.cluster.DataGroup;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The state of this node as the home of a data group's entries during one term as leader. All mutable state is guarded
 * by the home's lock.
 */
final class Leadership implements HomeEffects {
    final long term;
    final HomeAgent agent;
    final CopyRefresh copyRefresh;
    /** Changes that wait until they may be proposed, by number. */
    final Map<Long, CompletableFuture<Boolean>> waiting = new HashMap<>();
    /** Numbers of changes that became ready to propose before their thread started waiting. */
    final LinkedHashSet<Long> cleared = new LinkedHashSet<>();

    /** For each node, the lease that last expired. */
    private final Map<String, Lapse> lapses = new HashMap<>();

    private final DataGroup group;
    private final HomeOutput output;
    private final HomeMeters meters;

    private record Lapse(long incarnation, long renewal) {}

    /** @param withheld receives the grants that were not sent */
    Leadership(
            long term,
            DataGroup group,
            HomeSettings settings,
            CopyPolicy copyPolicy,
            HomeOutput output,
            HomeMeters meters,
            BiConsumer<String, MessageToHome.Evicted> withheld) {
        this.term = term;
        this.group = group;
        this.output = output;
        this.meters = meters;
        this.agent = new HomeAgent(term, settings, this);
        this.copyRefresh =
                new CopyRefresh(group, copyPolicy, (node, offer) -> output.offer(node, group.name(), offer), withheld);
    }

    @Override
    public void send(String node, MessageToNode message) {
        meters.sent(message);
        output.order(node, group.name(), message);
    }

    @Override
    public void mayPropose(long changeNumber) {
        var waiter = waiting.remove(changeNumber);
        if (waiter == null) {
            cleared.add(changeNumber);
        } else {
            waiter.complete(true);
        }
    }

    @Override
    public void answer(
            String node, CacheKey key, MessageToHome.RefreshRequest refreshRequest, @Nullable CopyGrant grant) {
        copyRefresh.answer(node, key, refreshRequest, grant);
    }

    @Override
    public void expire(String node, long incarnation, long renewal) {
        // The expiry of a lease is proposed repeatedly until it is committed, but counted once.
        var lapse = new Lapse(incarnation, renewal);
        if (!lapse.equals(lapses.put(node, lapse))) {
            meters.lapsed();
        }
        output.expire(group, new CacheCommand.ExpireNode(node, incarnation, renewal));
    }
}

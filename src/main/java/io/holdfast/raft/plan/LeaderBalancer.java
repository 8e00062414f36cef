package io.holdfast.raft.plan;

import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.raft.plan.LedGroup.Peer;
import io.holdfast.raft.plan.MembershipAction.Transfer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the leaders of the data groups evenly spread over the nodes. The leader of a group transfers leadership to the
 * preferred node once that node has been in contact and up to date for a while, and no connected member lags. The
 * coordination group's leader moves only to reach a leader region, because every client notices the change.
 */
final class LeaderBalancer {

    private static final long CONTACT_MILLIS_MAX = 1_000;

    /** A member that has been silent for this long counts as down, and does not delay a transfer. */
    private static final long AWAY_MILLIS = 5_000;

    private LeaderBalancer() {}

    static Optional<MembershipAction> next(MembershipView view, MembershipTimers timers) {
        return timers.candidate() == null || view.nowMillis() < timers.balanceAtMillis()
                ? Optional.empty()
                : Optional.of(new Transfer(TransferReason.BALANCE, timers.candidate()));
    }

    /** The peer that should lead instead, if it is ready and no member lags; otherwise null. */
    static @Nullable String candidate(MembershipView view, LedGroup group, Predicate<String> hasDeclined) {
        if (!areSteady(group, group.members()) || !areSteady(group, group.newcomers())) {
            return null;
        }
        var targets = LeaderReachability.balancingTargets(view, group).stream()
                .filter(node -> !view.links().declining().contains(node))
                .toList();
        var wanted = wanted(view, group, hasDeclined.or(node -> !targets.contains(node)));
        for (var peer : group.members()) {
            if (peer.node().equals(wanted) && targets.contains(wanted) && !group.isLeader(peer) && isHealthy(peer)) {
                return peer.id();
            }
        }
        return null;
    }

    private static boolean areSteady(LedGroup group, List<Peer> peers) {
        for (var peer : peers) {
            if (peer.silentMillis() < AWAY_MILLIS && (peer.silentMillis() > CONTACT_MILLIS_MAX || group.lags(peer))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isHealthy(Peer peer) {
        return peer.silentMillis() < AWAY_MILLIS && peer.trust().permits(Duty.COUNT);
    }

    /**
     * The node that should lead; null if it makes no difference. Within a region, the leader waits for the preferred
     * node; to reach a better region, any healthy member there suffices.
     */
    private static @Nullable String wanted(MembershipView view, LedGroup group, Predicate<String> hasDeclined) {
        var selection = view.leaderSelection();
        var staying = new ArrayList<String>();
        var healthy = new ArrayList<String>();
        for (var peer : selection.staying(group)) {
            staying.add(peer.node());
            if (group.isLeader(peer) || (isHealthy(peer) && !hasDeclined.test(peer.node()))) {
                healthy.add(peer.node());
            }
        }
        if (staying.contains(group.leader())
                && !view.registry().topology().inLeaderRegion(healthy).contains(group.leader())) {
            return selection.preferred(group.number(), healthy);
        }
        return group.isCoordination() ? null : selection.preferred(group.number(), staying);
    }
}

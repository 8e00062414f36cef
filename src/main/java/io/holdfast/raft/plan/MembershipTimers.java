package io.holdfast.raft.plan;

import io.holdfast.raft.peer.PeerDirectory;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The immutable times that the leader of one group carries from one decision to the next.
 *
 * @param failedSince when this leader first found each node without a vote unreachable, by peer
 * @param declinedUntil until when each node that declined the leadership is passed over
 * @param failedTransfers how many transfers have failed since this node began to lead
 * @param candidate the peer that should lead instead and is ready; null if there is none
 * @param balanceAtMillis the earliest time for the transfer to the candidate
 */
public record MembershipTimers(
        Map<String, Long> failedSince,
        Map<String, Long> declinedUntil,
        int failedTransfers,
        @Nullable String candidate,
        long balanceAtMillis) {

    public static final MembershipTimers INITIAL = new MembershipTimers(Map.of(), Map.of(), 0, null, Long.MIN_VALUE);

    private static final long STEADY_MILLIS = 5_000;
    private static final long COOLDOWN_MILLIS = 10_000;
    private static final long DECLINED_MILLIS = 30_000;

    /** Starts the timers of conditions that have begun, and discards those of conditions that have ended. */
    public MembershipTimers observe(MembershipView view, LedGroup group) {
        long now = view.nowMillis();
        var failed = new HashMap<String, Long>();
        if (group.isCoordination()) {
            for (var row : NodeReplacement.failedWithoutVote(view)) {
                failed.put(row.peer(), failedSince.getOrDefault(row.peer(), now));
            }
        }
        var next = LeaderBalancer.candidate(view, group, node -> hasDeclined(node, now));
        boolean isNew = next != null && !next.equals(candidate);
        return new MembershipTimers(
                Map.copyOf(failed),
                declinedUntil,
                failedTransfers,
                next,
                isNew ? Math.max(balanceAtMillis, now + STEADY_MILLIS) : balanceAtMillis);
    }

    boolean hasDeclined(String node, long nowMillis) {
        return nowMillis < declinedUntil.getOrDefault(node, nowMillis);
    }

    /** Whether the node is passed over after a failed transfer, and not merely because it has declined balancing. */
    boolean awaitsRetry(String node, long nowMillis) {
        return failedTransfers > 0 && hasDeclined(node, nowMillis);
    }

    /** Discards the observations, because this node does not lead the group. */
    public MembershipTimers withoutLeadership() {
        return new MembershipTimers(Map.of(), declinedUntil, 0, null, balanceAtMillis);
    }

    /** Records an attempt to transfer the leadership to a preferred or better connected peer. */
    public MembershipTimers afterBalancing(String peer, boolean hasDeclined, long nowMillis) {
        return passOver(peer, hasDeclined ? DECLINED_MILLIS : 0, failedTransfers, nowMillis);
    }

    /** Records such an attempt that has failed. Each one pauses the group, so the delay before the next doubles. */
    public MembershipTimers afterFailedTransfer(String peer, long nowMillis) {
        return passOver(peer, DECLINED_MILLIS << failedTransfers, failedTransfers + 1, nowMillis);
    }

    private MembershipTimers passOver(String peer, long millis, int failures, long nowMillis) {
        var declined = new HashMap<>(declinedUntil);
        declined.merge(PeerDirectory.nodeOf(peer), nowMillis + millis, Math::max);
        declined.values().removeIf(until -> until <= nowMillis);
        return new MembershipTimers(failedSince, Map.copyOf(declined), failures, null, nowMillis + COOLDOWN_MILLIS);
    }
}

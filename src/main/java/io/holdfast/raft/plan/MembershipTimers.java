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
 * @param backoffs by node, for those to which the last transfer has failed
 * @param candidate the peer that should lead instead and is ready; null if there is none
 * @param balanceAtMillis the earliest time for the transfer to the candidate
 */
public record MembershipTimers(
        Map<String, Long> failedSince,
        Map<String, Long> declinedUntil,
        Map<String, Backoff> backoffs,
        @Nullable String candidate,
        long balanceAtMillis) {

    public static final MembershipTimers INITIAL =
            new MembershipTimers(Map.of(), Map.of(), Map.of(), null, Long.MIN_VALUE);

    private static final long STEADY_MILLIS = 5_000;
    private static final long COOLDOWN_MILLIS = 10_000;
    private static final long DECLINED_MILLIS = 30_000;

    /** The number of consecutive failures, and the earliest time of the next attempt. */
    public record Backoff(int failures, long retryAtMillis) {}

    /** Starts the timers of conditions that have begun, and discards those of conditions that have ended. */
    public MembershipTimers observe(MembershipView view, LedGroup group) {
        long now = view.nowMillis();
        var failed = new HashMap<String, Long>();
        if (group.isCoordination()) {
            for (var row : NodeReplacement.failedWithoutVote(view)) {
                failed.put(row.peer(), failedSince.getOrDefault(row.peer(), now));
            }
        }
        var ofMembers = new HashMap<>(backoffs);
        ofMembers.keySet().retainAll(group.nodes());
        var next = LeaderBalancer.candidate(view, group, node -> isPassedOver(node, now));
        boolean isNew = next != null && !next.equals(candidate);
        return new MembershipTimers(
                Map.copyOf(failed),
                declinedUntil,
                Map.copyOf(ofMembers),
                next,
                isNew ? Math.max(balanceAtMillis, now + STEADY_MILLIS) : balanceAtMillis);
    }

    boolean isPassedOver(String node, long nowMillis) {
        return nowMillis < declinedUntil.getOrDefault(node, nowMillis) || awaitsRetry(node, nowMillis);
    }

    /** Whether the node is passed over after a failed transfer, and not merely because it has declined balancing. */
    boolean awaitsRetry(String node, long nowMillis) {
        var backoff = backoffs.get(node);
        return backoff != null && nowMillis < backoff.retryAtMillis();
    }

    /** Discards the observations. The backoffs remain, because a failed transfer may itself have ended the term. */
    public MembershipTimers withoutLeadership() {
        return new MembershipTimers(Map.of(), declinedUntil, backoffs, null, balanceAtMillis);
    }

    /** Records a transfer of the leadership to a preferred or better connected peer. */
    public MembershipTimers afterTransfer(String peer, long nowMillis) {
        var remaining = new HashMap<>(backoffs);
        remaining.remove(PeerDirectory.nodeOf(peer));
        return afterAttempt(declinedUntil, remaining, nowMillis);
    }

    /** Records such a transfer that has failed. Each one pauses the group, so the delay before the next doubles. */
    public MembershipTimers afterFailedTransfer(String peer, long nowMillis) {
        var extended = new HashMap<>(backoffs);
        extended.compute(PeerDirectory.nodeOf(peer), (_, last) -> {
            int failures = last == null ? 0 : last.failures();
            return new Backoff(failures + 1, nowMillis + (DECLINED_MILLIS << failures));
        });
        return afterAttempt(declinedUntil, extended, nowMillis);
    }

    /** Records such a transfer that was not started. */
    public MembershipTimers afterSkippedTransfer(String peer, boolean hasDeclined, long nowMillis) {
        var declined = new HashMap<>(declinedUntil);
        declined.values().removeIf(until -> until <= nowMillis);
        if (hasDeclined) {
            declined.put(PeerDirectory.nodeOf(peer), nowMillis + DECLINED_MILLIS);
        }
        return afterAttempt(declined, backoffs, nowMillis);
    }

    private MembershipTimers afterAttempt(Map<String, Long> declined, Map<String, Backoff> failed, long nowMillis) {
        return new MembershipTimers(
                failedSince, Map.copyOf(declined), Map.copyOf(failed), null, nowMillis + COOLDOWN_MILLIS);
    }
}

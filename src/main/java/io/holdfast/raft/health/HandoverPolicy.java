package io.holdfast.raft.health;

import io.holdfast.cluster.Symptom.Cause;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/**
 * Decides when an impaired node offers its leadership, and for how long it declines to lead again. A new leader renews
 * all sessions, so transfers must become rarer until even the longest session can expire.
 */
public final class HandoverPolicy {

    private static final long NEVER = Long.MIN_VALUE / 2;
    private static final long RETRY_MILLIS_MIN = 1_000;
    private static final long RETRY_MILLIS_MAX = 30_000;
    private static final long DECLINE_MILLIS_MIN = 60_000;

    /** A handover is recent until this long after the node has stopped declining leadership. */
    private static final long RECURRENCE_MILLIS = 600_000;

    private final String self;
    private final OverloadHistory overload;
    private final Set<Cause> recentCauses = EnumSet.noneOf(Cause.class);
    private boolean wasWanted;
    private boolean isRecurrence;
    private long retryMillis = RETRY_MILLIS_MIN;
    private long retryAtMillis = NEVER;
    private long declineMillis;
    private long declineUntilMillis = NEVER;
    private volatile boolean hasFailed;
    private volatile boolean hasResigned;
    private volatile boolean withholdsConsent;
    private volatile boolean declinesLeadership;

    public HandoverPolicy(String self) {
        this.self = self;
        this.overload = new OverloadHistory(self);
    }

    /** Returns whether to offer the groups that this node leads now. Called by one thread, with a monotonic time. */
    boolean tick(Map<String, Impairment> verdicts, int groups, long nowMillis) {
        overload.record(verdicts, groups, nowMillis);
        var own = verdicts.get(self);
        boolean isWanted = own != null && groups > 0 && !(own.resemblesOverload() && overload.isInherited());
        boolean isDeclining = nowMillis < declineUntilMillis;
        boolean followsHandover = nowMillis - declineUntilMillis < RECURRENCE_MILLIS;
        if (!followsHandover) {
            recentCauses.clear();
        }
        if (own != null && isWanted) {
            boolean isKnown = !recentCauses.add(own.cause());
            isRecurrence = isKnown && (isRecurrence || !wasWanted);
        }
        wasWanted = isWanted;
        if (isWanted && !isDeclining) {
            declineMillis = followsHandover ? 2 * declineMillis : DECLINE_MILLIS_MIN;
        }
        if (isWanted || (own != null && isDeclining)) {
            declineUntilMillis = nowMillis + declineMillis;
        }
        withholdsConsent = own != null || nowMillis < declineUntilMillis;
        declinesLeadership = own != null || (withholdsConsent && isRecurrence);
        if (!isWanted) {
            retryMillis = RETRY_MILLIS_MIN;
            retryAtMillis = NEVER;
        } else if (nowMillis >= retryAtMillis) {
            retryAtMillis = nowMillis + retryMillis;
            retryMillis = hasFailed ? 2 * retryMillis : Math.min(2 * retryMillis, RETRY_MILLIS_MAX);
            hasFailed = false;
            return true;
        }
        return false;
    }

    /**
     * Whether the current offer has the cause of a recent one. A slow node then passes over the successors that decline, so that
     * slowness that follows the leadership goes round the cluster only once.
     */
    boolean isRecurrence() {
        return isRecurrence;
    }

    /** A failed transfer pauses its group, unlike a declined one, so the delay between such attempts has no limit. */
    void onFailure() {
        hasFailed = true;
    }

    /** Makes the node decline leadership from now on, because it is stopping or was removed. */
    public void resign() {
        hasResigned = true;
    }

    /** Whether the node declines even to work around a blocked link, because its fault is present or has recurred. */
    public boolean declinesLeadership() {
        return hasResigned || declinesLeadership;
    }

    /** Whether the node refuses the transfers that need its consent, because it is impaired or was recently. */
    public boolean withholdsConsent() {
        return hasResigned || withholdsConsent;
    }
}

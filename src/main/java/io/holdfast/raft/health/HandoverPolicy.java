package io.holdfast.raft.health;

import static io.holdfast.raft.health.ServiceMeasurement.CHECK_MILLIS;
import static io.holdfast.raft.health.ServiceMeasurement.ROUND_MILLIS;

/**
 * Decides whether this node is trusted with leadership, and when it offers its groups to other nodes. A new leader renews
 * all sessions, so recurring transfers must become rarer until even the longest session can expire.
 */
public final class HandoverPolicy {

    private static final long PROBATION_MILLIS_MIN = 60_000;

    private enum State {
        TRUSTED,
        /** It has just restarted, was paused, or has recovered. It keeps its groups, but is the last choice of leader. */
        PROBATION,
        /** It offers its groups to any other node. */
        IMPAIRED,
        /** It has become impaired during its probation. If it is merely slow, it waits for a trusted successor. */
        RELAPSED
    }

    private final boolean hasRestarted;
    private volatile State state = State.TRUSTED;
    private volatile boolean hasResigned;
    private volatile boolean hasAttempted;
    private long probationMillis = PROBATION_MILLIS_MIN;
    private long trustedAtMillis = Long.MIN_VALUE / 2;
    private long retryMillis;
    private long retryAtMillis;

    /** @param hasRestarted false for a new node, so that a new cluster balances its leaders at once */
    public HandoverPolicy(boolean hasRestarted) {
        this.hasRestarted = hasRestarted;
    }

    /**
     * Returns whether to offer the groups that this node leads now. Called by one thread, with a monotonic time.
     *
     * @param elapsedMillis the time since the previous call
     */
    boolean tick(boolean isImpaired, long elapsedMillis, boolean isCold, long nowMillis) {
        // With the default timeouts, a leader that pauses for a round loses its groups.
        boolean wasPaused = elapsedMillis >= CHECK_MILLIS + ROUND_MILLIS;
        if (isImpaired || wasPaused) {
            if (state == State.TRUSTED) {
                boolean isRecurrence = nowMillis - trustedAtMillis < 2 * probationMillis;
                probationMillis = isRecurrence ? 2 * probationMillis : PROBATION_MILLIS_MIN;
            }
            trustedAtMillis = nowMillis + probationMillis;
        }
        if (!isImpaired) {
            state = nowMillis < trustedAtMillis || (isCold && hasRestarted) ? State.PROBATION : State.TRUSTED;
            return false;
        }
        if (state == State.TRUSTED || state == State.PROBATION) {
            state = state == State.TRUSTED ? State.IMPAIRED : State.RELAPSED;
            retryMillis = ROUND_MILLIS;
        } else if (nowMillis < retryAtMillis) {
            return false;
        } else if (hasAttempted) {
            retryMillis *= 2;
        }
        hasAttempted = false;
        retryAtMillis = nowMillis + retryMillis;
        return true;
    }

    /** A transfer pauses its group, unlike an offer that finds no successor, so the delay before the next one doubles. */
    void onAttempt() {
        hasAttempted = true;
    }

    boolean hasRelapsed() {
        return state == State.RELAPSED;
    }

    /** Makes the node decline leadership from now on, because it is stopping or was removed. */
    public void resign() {
        hasResigned = true;
    }

    /** Whether balancing must pass over this node, and other transfers prefer another one. */
    public boolean declinesLeadership() {
        return hasResigned || state != State.TRUSTED;
    }
}

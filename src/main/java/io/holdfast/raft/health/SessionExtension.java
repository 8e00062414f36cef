package io.holdfast.raft.health;

/**
 * Suspends the expiry of sessions while this node accepts no connections, because keepalives may not be getting through.
 * The extensions are bounded, because all nodes may be overloaded.
 */
final class SessionExtension {

    /** If a connection to the own port waits for this long, the port may be dropping others. */
    static final long BACKLOG_MILLIS = 1_000;

    private static final long ALLOWANCE_MILLIS_MAX = 30_000;

    /** The allowance recovers by one part in this many of the time in which the port works. */
    private static final int RECOVERY_DIVISOR = 10;

    private long allowanceMillis = ALLOWANCE_MILLIS_MAX;

    /** Returns the time to add to all sessions. The first extension also covers the time before the suspicion. */
    long next(long portWaitMillis, long stepMillis) {
        if (portWaitMillis == 0) {
            allowanceMillis = Math.min(allowanceMillis + stepMillis / RECOVERY_DIVISOR, ALLOWANCE_MILLIS_MAX);
        }
        if (portWaitMillis < BACKLOG_MILLIS) {
            return 0;
        }
        boolean isFirst = portWaitMillis - stepMillis < BACKLOG_MILLIS;
        long extension = Math.min(isFirst ? portWaitMillis : stepMillis, allowanceMillis);
        allowanceMillis -= extension;
        return extension;
    }
}

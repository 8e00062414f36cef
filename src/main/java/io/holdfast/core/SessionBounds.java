package io.holdfast.core;

/**
 * Limits of a session's name, TTL and lock-delay, however the session is opened. They are frozen, because the meaning
 * of log entries depends on them.
 */
public final class SessionBounds {

    public static final long TTL_MILLIS_MIN = 2_000;
    public static final long TTL_MILLIS_MAX = 3_600_000;
    public static final long LOCK_DELAY_MILLIS_MAX = 60_000;
    public static final int NAME_LENGTH_MAX = 255;

    private SessionBounds() {}

    public static void check(String name, long ttlMillis) {
        if (name.length() > NAME_LENGTH_MAX) {
            throw new IllegalArgumentException("a session's name must have at most " + NAME_LENGTH_MAX + " characters");
        }
        Text.check("a session's name", name);
        Bounds.checkMillis("ttl", ttlMillis, TTL_MILLIS_MIN, TTL_MILLIS_MAX);
    }

    public static void checkLockDelay(long millis) {
        Bounds.checkMillis("lockDelay", millis, 0, LOCK_DELAY_MILLIS_MAX);
    }
}

package io.holdfast.core;

/**
 * An implicit session: opened atomically with the command that needs it, and ended as soon as it holds nothing and
 * waits for nothing. With it, a single curl command can acquire a lock.
 *
 * @param name a display name, usually the owner's name
 * @param ttlMillis the session timeout
 * @param coversLeases whether the timeout grows to the longest lease of the session's holds, because the client has
 *     not chosen one
 */
public record ImplicitSession(
        SessionId session,
        String name,
        long ttlMillis,
        @Since(FeatureBound.SAFE_DEFAULTS) boolean coversLeases) {

    public ImplicitSession {
        SessionBounds.check(name, ttlMillis);
    }

    /** Creates a session with a fixed timeout. */
    public ImplicitSession(SessionId session, String name, long ttlMillis) {
        this(session, name, ttlMillis, false);
    }
}

package io.holdfast.core;

/**
 * An implicit session: opened atomically with the command that needs it, and ended as soon as it holds nothing and
 * waits for nothing. With it, a single curl command can acquire a lock.
 *
 * @param name a display name, usually the owner's name
 * @param ttlMillis the session timeout
 */
public record ImplicitSession(SessionId session, String name, long ttlMillis) {

    public ImplicitSession {
        SessionBounds.check(name, ttlMillis);
    }
}

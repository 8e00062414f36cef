package io.holdfast.core;

/** The session options that other state machines need. */
public interface SessionOptions {

    /**
     * The lock-delay of the session: how long a lock remains unavailable after the session loses it without releasing
     * it; 0 if the session has already ended.
     */
    long lockDelayMillis(SessionId session);
}

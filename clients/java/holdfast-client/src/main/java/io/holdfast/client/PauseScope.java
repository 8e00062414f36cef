package io.holdfast.client;

/** What a pause stops. A direction that it does not include is resumed. */
public enum PauseScope {
    /** Sends fail with {@code queue-paused}, while the backlog is delivered. */
    SENDING,
    /** Messages are accepted, but not delivered. */
    RECEIVING,
    /** Messages are neither accepted nor delivered. */
    BOTH
}

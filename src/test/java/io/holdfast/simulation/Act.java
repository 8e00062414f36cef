package io.holdfast.simulation;

/**
 * The action of a turn. Clients and nodes are given by numbers that are taken modulo their count, so that any turn can
 * be removed from a run.
 */
sealed interface Act {

    /** A client sends a new request. */
    record Ask(int client) implements Act {}

    /** A client sends its last request again under the same idempotency key, whether it was answered or not. */
    record Repeat(int client) implements Act {}

    /** A client reuses the idempotency key of its last request for a different one. */
    record Misuse(int client) implements Act {}

    record KeepAlive(int client) implements Act {}

    /** Another node becomes the leader; this many of the old leader's uncommitted entries survive. */
    record Elect(int node, int kept) implements Act {}

    record Crash(int node) implements Act {}

    record Start(int node) implements Act {}

    /** A node writes a snapshot; the log before it may be purged. */
    record TakeSnapshot(int node, boolean purge) implements Act {}

    /** A node's clock is skewed by the given amount. */
    record Skew(int node, long millis) implements Act {}

    /** Nothing happens for this long. */
    record Stall(long millis) implements Act {}
}

package io.holdfast.lock;

/**
 * A request to a holder to release its lock.
 *
 * @param untilMillis the cluster time by which the lock should be released
 * @param force whether the hold is force-released at that time
 */
public record Revocation(String reason, long untilMillis, boolean force) {}

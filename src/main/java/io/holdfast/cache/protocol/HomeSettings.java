package io.holdfast.cache.protocol;

/**
 * Settings of a {@link HomeAgent}.
 *
 * @param leaseMillis the usual lease duration. A node that leaves an invalidation unacknowledged this long counts as
 *     unreachable
 * @param resendMillis delay before an unacknowledged invalidation is resent
 * @param linesMax maximum number of entries in the directory
 * @param uselessMax after this many consecutive rounds in which no copy paid off, grants for the entry are suspended
 * @param pauseMillis how long grants are suspended at most
 */
public record HomeSettings(long leaseMillis, long resendMillis, int linesMax, int uselessMax, long pauseMillis) {}

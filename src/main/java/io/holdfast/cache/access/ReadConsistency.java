package io.holdfast.cache.access;

import java.time.Duration;

/**
 * How current the result of a read has to be. By default, reads are linearizable.
 *
 * @param noCache whether to ask the home even if this node has a valid copy
 * @param onlyIfCached whether to read only this node's copy, and never ask the home
 * @param maxStale accept content that has been stale for at most this long
 * @param staleIfError if the home cannot be reached, accept this node's possibly outdated data for this long after it
 *     was fresh
 */
public record ReadConsistency(boolean noCache, boolean onlyIfCached, Duration maxStale, Duration staleIfError) {

    public static final ReadConsistency LINEARIZABLE = new ReadConsistency(false, false, Duration.ZERO, Duration.ZERO);

    /** Reads from the home, and leaves the copies as they are. */
    public static final ReadConsistency FROM_HOME = new ReadConsistency(true, false, Duration.ZERO, Duration.ZERO);

    /** Reads this node's valid copy, and never asks the home. */
    public static final ReadConsistency LOCAL_COPY = new ReadConsistency(false, true, Duration.ZERO, Duration.ZERO);
}

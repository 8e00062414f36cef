package io.holdfast.cache;

/**
 * A node's report about the use of its copy of an entry.
 *
 * @param hits the hits since the last report, up to {@link #HITS_MAX}
 * @param heldByClient whether a client of the node has a copy; hits in clients are not counted
 */
public record CopyUse(String key, int hits, boolean heldByClient) {

    /** Eviction does not distinguish higher counts. */
    public static final int HITS_MAX = 3;
}

package io.holdfast.core;

/**
 * A fencing token: a number that increases with each grant. A resource that rejects tokens lower than the highest it
 * has seen is protected from writes by a holder that has lost its lock.
 *
 * @param value the sequence number of the grant. Grants made atomically have the same token, as do the holders of a
 *     shared lock from the first grant to the last release
 */
public record FencingToken(long value) implements Comparable<FencingToken> {

    /** No token: sequences begin with 1. */
    public static final FencingToken NONE = new FencingToken(0);

    @Override
    public int compareTo(FencingToken other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}

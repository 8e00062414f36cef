package io.holdfast.lock;

/**
 * The mode in which a lock is held. The order is part of the wire format: new modes are added at the end.
 *
 * <p>Shared is compatible with shared and with one update; all other pairs conflict. An update lock is for an owner
 * that reads now and will write later: two such owners in {@link #S} would deadlock when both convert to {@link #X},
 * whereas in {@link #U} the second waits before it reads (Gray and Reuter, Transaction Processing, 7.8).
 */
public enum LockMode {
    /** Shared: any number of owners together. */
    S,
    /** Exclusive: one owner and no other. */
    X,
    /** Update: one owner, beside any number of shared ones, that will convert to exclusive in order to write. */
    U;

    static final int COUNT = values().length;

    boolean conflictsWith(LockMode other) {
        return this == X || other == X || (this == U && other == U);
    }

    /** Whether this mode is at least as strong as the other. */
    boolean covers(LockMode other) {
        return this == other || this == X || other == S;
    }
}

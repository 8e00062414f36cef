package io.holdfast.linearizability;

/** The mode in which a lock is held. */
public enum HoldMode {
    /** Shared with others. */
    S,
    /** Update: a single holder that intends to convert to exclusive; compatible with shared holders. */
    U,
    /** Exclusive. */
    X;

    public boolean agreesWith(HoldMode other) {
        return this != X && other != X && (this == S || other == S);
    }

    /** Whether this mode is at least as strong as the other. */
    public boolean covers(HoldMode other) {
        return compareTo(other) >= 0;
    }
}

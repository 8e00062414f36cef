package io.holdfast.client;

/** The mode in which a lock is held. */
public enum LockMode {
    /** Shared: compatible with other shared holders and with one {@link #U} holder. */
    S,
    /** Update: compatible only with shared holders. Use it to read first and convert to {@link #X} later. */
    U,
    /** Exclusive: compatible with no other holder. */
    X
}

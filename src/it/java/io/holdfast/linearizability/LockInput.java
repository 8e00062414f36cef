package io.holdfast.linearizability;

/** The operations of a lock. An owner is a session, or an owner within one. */
public sealed interface LockInput {

    String lock();

    /**
     * Acquires the lock.
     *
     * @param fleeting whether a grant that the client never learns of may expire at any time, because it is not
     *     claimed after a wait or its session gets no keepalives
     */
    record Acquire(String lock, String owner, HoldMode mode, boolean fleeting) implements LockInput {}

    /** Converts a hold to another mode; if that is refused, the hold stays as it was. */
    record Convert(String lock, String owner, long token, HoldMode to) implements LockInput {}

    /** Releases one acquisition of the owner, or all of them. */
    record Release(String lock, String owner, long token, boolean all) implements LockInput {}

    record Inspect(String lock) implements LockInput {}
}

package io.holdfast.lock;

import io.holdfast.core.Bounds;

/**
 * The options of a request for locks. Times are milliseconds.
 *
 * @param waitMillis how long to wait in the queue; 0 does not queue
 * @param leaseMillis after how long a hold ends even if its session lives; 0 means no lease
 * @param minHoldMillis how long after the grant the lock stays unavailable to others even if it is released earlier
 * @param delayMillis the lock-delay: how long the lock stays unavailable to others after the hold was lost rather than
 *     released, so that a holder that has not noticed does no harm (Burrows, The Chubby lock service, 2.4); {@link
 *     #DELAY_OF_THE_SESSION} takes the session's
 * @param claimMillis how soon a grant to a queued request must be claimed before it passes to the next waiter; 0 needs
 *     no claim
 * @param strategy whether later requests that conflict must wait behind this one; those behind a conversion always do
 * @param deadlockPriority the victim of a deadlock is a request with the lowest priority
 * @param victimPolicy how the victim is chosen when this request causes a deadlock
 * @param onDeadlock what happens to this request's owner when it is the victim
 * @param comment shown with the hold or the wait; may be empty
 */
public record AcquireOptions(
        long waitMillis,
        long leaseMillis,
        long minHoldMillis,
        long delayMillis,
        long claimMillis,
        Strategy strategy,
        int deadlockPriority,
        VictimPolicy victimPolicy,
        OnDeadlock onDeadlock,
        String comment) {

    /** Uses the lock-delay that the session was opened with. */
    public static final long DELAY_OF_THE_SESSION = -1;

    /** Whether later requests may overtake a waiter. The order is part of the wire format. */
    public enum Strategy {
        /** Later requests that conflict wait behind it, so that it is served in its turn. */
        RESERVE,
        /** Later requests overtake it. It is granted once all its locks are free at the same time, and may starve. */
        SKIP
    }

    /** How the victim of a deadlock is chosen. The order is part of the wire format. */
    public enum VictimPolicy {
        /**
         * The request with the lowest priority; among equals the youngest owner, then the one with the fewest locks.
         */
        YOUNGEST,
        /** Always the request that closes the cycle. */
        SELF
    }

    /** What happens to the victim of a deadlock. The order is part of the wire format. */
    public enum OnDeadlock {
        /** The wait ends. The owner keeps its holds and is expected to release them. */
        FAIL_WAIT,
        /** The session ends, and with it all its holds. */
        END_SESSION
    }

    public AcquireOptions {
        Bounds.checkMillis("wait", waitMillis, 0, LockLimits.WAIT_MILLIS_MAX);
        Bounds.checkMillis("lease", leaseMillis, 0, LockLimits.LEASE_MILLIS_MAX);
        Bounds.checkMillis("minHold", minHoldMillis, 0, LockLimits.MIN_HOLD_MILLIS_MAX);
        if (delayMillis != DELAY_OF_THE_SESSION) {
            Bounds.checkMillis("lockDelay", delayMillis, 0, LockLimits.DELAY_MILLIS_MAX);
        }
        Bounds.checkMillis("claim", claimMillis, 0, LockLimits.CLAIM_MILLIS_MAX);
        if (Math.abs(deadlockPriority) > LockLimits.DEADLOCK_PRIORITY_MAX) {
            throw new IllegalArgumentException("deadlockPriority must be between -" + LockLimits.DEADLOCK_PRIORITY_MAX
                    + " and " + LockLimits.DEADLOCK_PRIORITY_MAX);
        }
        LockLimits.checkText("comment", comment);
    }

    /** Options with this wait and lease, and defaults for the rest. */
    public static AcquireOptions plain(long waitMillis, long leaseMillis) {
        return new AcquireOptions(
                waitMillis,
                leaseMillis,
                0,
                DELAY_OF_THE_SESSION,
                0,
                Strategy.RESERVE,
                0,
                VictimPolicy.YOUNGEST,
                OnDeadlock.FAIL_WAIT,
                "");
    }

    /** The options of a conversion, which sets no lease, minimum hold, lock-delay or claim timeout. */
    public static AcquireOptions ofConversion(
            long waitMillis, int deadlockPriority, VictimPolicy victimPolicy, OnDeadlock onDeadlock) {
        return new AcquireOptions(
                waitMillis, 0, 0, 0, 0, Strategy.RESERVE, deadlockPriority, victimPolicy, onDeadlock, "");
    }
}

package io.holdfast.lock;

import io.holdfast.core.FencingToken;
import io.holdfast.core.Owner;
import io.holdfast.core.Result;
import io.holdfast.core.TicketId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The results of {@link LockCommand}s. */
public sealed interface LockResult extends Result {

    /** The owner holds the lock. */
    record Granted(LockName lock, Owner owner, LockMode mode, FencingToken token, int holdCount, long leaseMillis)
            implements LockResult {}

    /** The owner holds all the locks it asked for. */
    record GrantedAll(Owner owner, List<Grant> grants, long leaseMillis) implements LockResult {
        @Override
        public int parts() {
            return grants.size();
        }
    }

    /** The owner waits in the queue. */
    record Waiting(TicketId ticket) implements LockResult {}

    /**
     * The request does not wait, and a lock is held, waited for by others or blocked by a lock-delay.
     *
     * @param lock the first of the requested locks that cannot be granted
     * @param delayMillis how much longer the lock is blocked by a lock-delay or minimum hold; 0 if it is not
     */
    record LockUnavailable(LockName lock, int holders, int waiters, long delayMillis) implements LockResult {}

    /** The owner already waits with this ticket; an owner can have one wait at a time. */
    record Busy(TicketId ticket) implements LockResult {}

    /**
     * {@code holdCount} is how many acquisitions of all the named locks the owner has left; at 0 it holds none of them.
     */
    record Released(int holdCount) implements LockResult {}

    record Extended(long leaseMillis) implements LockResult {}

    /** The hold was converted to this mode. */
    record Converted(LockName lock, Owner owner, LockMode mode, FencingToken token, int holdCount, long leaseMillis)
            implements LockResult {}

    /** The wait was cancelled; {@code released} is true if it had been granted, and the locks were released. */
    record Cancelled(boolean released) implements LockResult {}

    /** The grant is claimed, so that it no longer passes to the next waiter. */
    record Claimed(Owner owner, List<Grant> grants, long leaseMillis) implements LockResult {
        @Override
        public int parts() {
            return grants.size();
        }
    }

    /** The request was chosen as the victim of a deadlock. {@code deadlock} is the number of its record. */
    record Deadlocked(TicketId ticket, long deadlock) implements LockResult {}

    /** {@code holders} is how many holders were asked to release the lock. */
    record RevokeRequested(int holders) implements LockResult {}

    record ForceReleased(int holders) implements LockResult {}

    /** @param lock the lock that was refused, if the request names several */
    record Refused(Reason reason, @Nullable LockName lock) implements LockResult {

        public Refused(Reason reason) {
            this(reason, null);
        }

        @Override
        public boolean isTemporary() {
            return reason == Reason.WAITERS_MAX || reason == Reason.SESSION_LOCKS_MAX || reason == Reason.LOCKS_MAX;
        }
    }

    /** Why a command was refused. The order is part of the wire format: new reasons are added at the end. */
    enum Reason {
        /** The token is not current: the hold was lost or released before. */
        LOST,
        /** The token is current, but belongs to the hold of another owner. */
        NOT_OWNER,
        /** Several owners of the session hold the lock; the request must say which. */
        AMBIGUOUS_OWNER,
        /** The owner holds the lock in a weaker mode. */
        WEAKER_MODE,
        HOLD_COUNT_MAX,
        WAITERS_MAX,
        SESSION_LOCKS_MAX,
        LOCKS_MAX,
        UNKNOWN_TICKET,
        /**
         * The owner already holds one of several requested locks; only a request for a single lock can be a re-entry.
         */
        ALREADY_HELD,
        /** The lock has no holder, or none that matches the request. */
        NOT_HELD,
        /** The ticket has not been granted, or its grant has ended. */
        NOT_GRANTED
    }
}

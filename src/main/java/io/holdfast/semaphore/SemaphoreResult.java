package io.holdfast.semaphore;

import io.holdfast.core.FencingToken;
import io.holdfast.core.Owner;
import io.holdfast.core.Result;
import io.holdfast.core.TicketId;

/** The results of {@link SemaphoreCommand}s. */
public sealed interface SemaphoreResult extends Result {

    /**
     * The semaphore was created or resized.
     *
     * @param before the previous size; 0 if the semaphore is new
     */
    record Defined(int permits, int before) implements SemaphoreResult {}

    /**
     * The semaphore grants no permits until it is undrained or defined again.
     *
     * @param held how many permits are still held
     */
    record Drained(int held) implements SemaphoreResult {}

    record Undrained() implements SemaphoreResult {}

    record Deleted() implements SemaphoreResult {}

    /** The owner holds the permits. */
    record Granted(SemaphoreName semaphore, Owner owner, FencingToken token, int permits, long leaseMillis)
            implements SemaphoreResult {}

    /** The owner waits in the queue. */
    record Waiting(TicketId ticket) implements SemaphoreResult {}

    /**
     * The request does not wait, and there are too few permits, or others wait for them, or the semaphore is drained.
     */
    record Exhausted(int available, int waiters) implements SemaphoreResult {}

    /** The owner already waits for this semaphore with this ticket. */
    record Busy(TicketId ticket) implements SemaphoreResult {}

    /** {@code permits} is how many the hold has left; at 0 it has ended. */
    record Released(int permits) implements SemaphoreResult {}

    record Extended(long leaseMillis) implements SemaphoreResult {}

    /** The wait was cancelled; {@code released} is true if it had been granted, and the permits were released. */
    record Cancelled(boolean released) implements SemaphoreResult {}

    /** The grant is claimed; claiming it again changes nothing. */
    record Claimed(FencingToken token) implements SemaphoreResult {}

    record Refused(Reason reason) implements SemaphoreResult {

        @Override
        public boolean isTemporary() {
            return switch (reason) {
                case WAITERS_MAX, SESSION_ROWS_MAX, SEMAPHORES_MAX, QUOTA -> true;
                default -> false;
            };
        }
    }

    /** Why a command was refused. The order is part of the wire format: new reasons are added at the end. */
    enum Reason {
        UNKNOWN_SEMAPHORE,
        /** The request asks for more permits than the size of the semaphore. */
        TOO_MANY,
        /** There is no hold with this token: it was lost or already released. */
        LOST,
        /** The hold with this token belongs to another owner. */
        NOT_OWNER,
        /** Several owners of the session have a hold with this token; the request must name one. */
        AMBIGUOUS_OWNER,
        /** The semaphore has holders or waiters. */
        IN_USE,
        UNKNOWN_TICKET,
        /** The ticket has not been granted, or its grant has ended. */
        NOT_GRANTED,
        WAITERS_MAX,
        SESSION_ROWS_MAX,
        SEMAPHORES_MAX,
        /** The command was create-only, and the semaphore already exists. */
        EXISTS,
        /** The principal has created as many semaphores as it may. */
        QUOTA,
        NOT_CREATOR
    }
}

package io.holdfast.lock;

import io.holdfast.core.Owner;
import io.holdfast.core.TicketId;
import java.util.List;

/**
 * A request that waits in the queues of all its locks. Times are cluster milliseconds.
 *
 * @param wants the locks, in order of name
 * @param conversion whether the owner already holds the lock, and waits to convert the hold to another mode
 */
public record LockWaiter(
        TicketId ticket,
        Owner owner,
        List<LockRequest> wants,
        boolean conversion,
        long sinceMillis,
        long untilMillis,
        AcquireOptions options) {

    /** Sort keys of conversions are lower than this one, those of all other waiters are higher. */
    static final long FIRST_KEY_OF_OTHERS = 0;

    /** The requested mode of a lock, which must be one of those it waits for. */
    public LockMode mode(LockName lock) {
        for (var lockRequest : wants) {
            if (lockRequest.lock().equals(lock)) {
                return lockRequest.mode();
            }
        }
        throw new IllegalStateException(ticket + " does not wait for " + lock);
    }

    /** Whether this is a conversion of the owner's hold on this lock. */
    boolean converts(LockName lock) {
        return conversion && wants.getFirst().lock().equals(lock);
    }

    /** How many of the locks the owner does not hold yet. */
    int newLocks() {
        return conversion ? 0 : wants.size();
    }

    /** Whether later requests that conflict with this one must wait behind it. */
    public boolean reserves() {
        return conversion || options.strategy() == AcquireOptions.Strategy.RESERVE;
    }

    /** The order in a queue: conversions first, then all others, each in order of arrival. */
    long sortKey() {
        return conversion ? Long.MIN_VALUE + ticket.value() : ticket.value();
    }
}

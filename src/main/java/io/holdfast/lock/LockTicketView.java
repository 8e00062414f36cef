package io.holdfast.lock;

import io.holdfast.core.Owner;
import io.holdfast.core.TicketId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a ticket as clients see it.
 *
 * @param grants the requested locks, with the tokens of the grant if there was one
 * @param holds the granted holds that still exist
 * @param isClaimed whether the grant is claimed or needs no claim, so that it does not pass to the next waiter
 * @param position 1 for the next in the queue; with several queues, the last of its positions; 0 if the wait is over.
 *     Waiters that may be overtaken do not count
 * @param ahead the first waiters before it in the queues, while it waits
 * @param holders the holders of the requested locks, while it waits
 * @param delayedUntilMillis the cluster time until which a lock-delay or minimum hold blocks it; 0 if none does, or it
 *     does not wait
 * @param deadlock the number of the deadlock whose victim it was; 0 if it was none
 */
public record LockTicketView(
        TicketId ticket,
        LockTicketState state,
        Owner owner,
        List<Grant> grants,
        boolean conversion,
        List<LockHolder> holds,
        boolean isClaimed,
        int position,
        List<LockWaiter> ahead,
        List<LockHolder> holders,
        long delayedUntilMillis,
        long deadlock,
        @Nullable LockWaiter waiter) {

    /** The first of the requested locks. */
    public LockName lock() {
        return grants.getFirst().lock();
    }

    /** The requested mode of the first lock. */
    public LockMode mode() {
        return grants.getFirst().mode();
    }

    /** The first of the granted holds; null if there is none. */
    public @Nullable LockHolder hold() {
        return holds.isEmpty() ? null : holds.getFirst();
    }
}

package io.holdfast.lock;

import io.holdfast.core.Owner;
import io.holdfast.core.TicketId;
import java.util.List;

/**
 * The record of a deadlock that was detected and resolved.
 *
 * @param number the serial number of the deadlock, starting at 1
 * @param atMillis cluster time
 * @param closedBy the owner whose request closed the cycle
 * @param victim the owner whose wait was ended
 * @param ticket the ticket of that wait
 * @param cycle its edges, each from an owner to the next one that it waits for, back to the first
 * @param heldByVictim the locks that the victim holds, and should release so that others can proceed
 * @param retryAfterMillis how long the victim should wait before it tries again; doubles each time it is a victim
 *     again within a minute, up to 64 times the initial delay
 */
public record Deadlock(
        long number,
        long atMillis,
        Owner closedBy,
        Owner victim,
        TicketId ticket,
        List<Link> cycle,
        List<Grant> heldByVictim,
        long retryAfterMillis) {

    /**
     * One edge of the cycle: an owner and what it waits for.
     *
     * @param mode the mode it requests
     * @param next the owner it waits for
     * @param nextHolds whether {@code next} holds the lock; otherwise it is earlier in the queue
     * @param nextMode the mode that {@code next} holds or requests
     */
    public record Link(
            Owner owner,
            TicketId ticket,
            LockName lock,
            LockMode mode,
            Owner next,
            boolean nextHolds,
            LockMode nextMode) {

        static Link of(WaitForGraph.Edge edge) {
            return new Link(
                    edge.waiter().owner(),
                    edge.waiter().ticket(),
                    edge.lock(),
                    edge.mode(),
                    edge.other(),
                    edge.holds(),
                    edge.otherMode());
        }
    }
}

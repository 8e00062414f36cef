package io.holdfast.lock;

import io.holdfast.core.TicketId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Why a ticket waits: the edges from its owner to an owner that is not waiting.
 *
 * @param state the state of the ticket
 * @param links empty if the ticket does not wait for another owner
 * @param delayedUntilMillis the cluster time until which a lock-delay or minimum hold blocks the last waiter of the
 *     chain; 0 if none does
 * @param isTruncated whether the chain continues after the last link
 */
public record WaitChain(LockTicketState state, List<WaitEdge> links, long delayedUntilMillis, boolean isTruncated) {

    public WaitChain {
        links = List.copyOf(links);
    }

    /**
     * The chain of a ticket, which is only read: its grant is not claimed. Null if the ticket never existed, or ended long
     * ago.
     */
    public static @Nullable WaitChain of(LockMachine locks, TicketId ticket) {
        var queries = locks.queries();
        var asked = queries.ticket(ticket);
        if (asked == null) {
            return null;
        }
        var links = queries.chain(ticket);
        boolean isTruncated = links.size() == LockQueries.SHOWN_MAX
                && locks.table.tickets.of(links.getLast().blocker()) != null;
        return new WaitChain(asked.state(), links, delayedUntilMillis(locks, asked, links), isTruncated);
    }

    private static long delayedUntilMillis(LockMachine locks, LockTicketView asked, List<WaitEdge> links) {
        if (links.isEmpty()) {
            return asked.delayedUntilMillis();
        }
        var last = locks.table.tickets.of(links.getLast().blocker());
        var view = last == null ? null : locks.queries().ticket(last.ticket());
        return view == null ? 0 : view.delayedUntilMillis();
    }
}

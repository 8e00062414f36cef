package io.holdfast.core;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Tickets by their id: waiting ones with their timeouts, grants that still have to be claimed, and the most recently
 * ended ones.
 *
 * @param <W> the state of a waiting ticket
 * @param <G> the state of an unclaimed grant
 * @param <E> the ended tickets
 */
public class TicketTable<W, G, E extends TicketTable.Ended> {

    /** An ended ticket and its outcome. */
    public interface Ended {
        TicketId ticket();
    }

    private final int endedMax;
    private final Map<TicketId, W> waiting = new LinkedHashMap<>();
    private final Deadlines<TicketId> timeouts = new Deadlines<>();
    /**
     * Kept apart from {@link #ended}, whose oldest tickets are dropped: an unclaimed grant must stay until its
     * deadline.
     */
    private final Map<TicketId, G> unclaimed = new LinkedHashMap<>();

    private final Map<TicketId, E> ended = new LinkedHashMap<>();

    public TicketTable(int endedMax) {
        this.endedMax = endedMax;
    }

    public final void addWaiting(TicketId ticket, W waiter, long untilMillis) {
        waiting.put(ticket, waiter);
        timeouts.set(ticket, untilMillis);
    }

    public final void removeWaiting(TicketId ticket) {
        waiting.remove(ticket);
        timeouts.clear(ticket);
    }

    /** Returns the waiting ticket; null if it is not waiting. */
    public final @Nullable W waiting(TicketId ticket) {
        return waiting.get(ticket);
    }

    /** All waiting tickets, the oldest first. */
    public final Collection<W> waiting() {
        return waiting.values();
    }

    public final OptionalLong nextTimeout() {
        return timeouts.next();
    }

    /** Removes and returns the first timeout that is due; null if there is none. */
    public final @Nullable TicketId pollTimeout(long millis) {
        return timeouts.pollDue(millis);
    }

    public final void addUnclaimed(TicketId ticket, G grant) {
        unclaimed.put(ticket, grant);
    }

    /** The grant of the ticket that still has to be claimed; null if there is none. */
    public final @Nullable G unclaimed(TicketId ticket) {
        return unclaimed.get(ticket);
    }

    /** All unclaimed grants, the oldest first. */
    public final Collection<G> unclaimed() {
        return unclaimed.values();
    }

    /**
     * Records an ended ticket that no longer needs a claim, and evicts the oldest ended ticket if the limit is
     * exceeded.
     */
    public final void end(E ticket) {
        unclaimed.remove(ticket.ticket());
        ended.put(ticket.ticket(), ticket);
        if (ended.size() > endedMax) {
            var oldest = ended.keySet().iterator();
            oldest.next();
            oldest.remove();
        }
    }

    /** Returns the ended ticket; null if it has not ended or is no longer retained. */
    public final @Nullable E ended(TicketId ticket) {
        return ended.get(ticket);
    }

    /** The ended tickets, the oldest first. */
    public final Collection<E> ended() {
        return ended.values();
    }
}

package io.holdfast.semaphore;

import io.holdfast.core.CreatorCounts;
import io.holdfast.core.Deadlines;
import io.holdfast.core.Event;
import io.holdfast.core.FencingToken;
import io.holdfast.core.Owner;
import io.holdfast.core.SessionIndex;
import io.holdfast.core.Stamp;
import io.holdfast.core.TicketId;
import io.holdfast.core.TicketTable;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All semaphores with their holds, waits and deadlines, and the only methods that begin or end any of these. It grants
 * waiters in order; all other decisions are made by {@link SemaphoreMachine}.
 */
final class SemaphoreTable {

    /** Estimated heap size of a semaphore, a hold, a wait and an ended ticket, with names of usual length. */
    private static final int SEMAPHORE_HEAP_BYTES = 400;

    private static final int HOLD_HEAP_BYTES = 400;
    private static final int WAIT_HEAP_BYTES = 900;
    private static final int ENDED_HEAP_BYTES = 300;

    final TreeMap<SemaphoreName, Semaphore> semaphores = new TreeMap<>();
    final CreatorCounts creators = new CreatorCounts();
    /** Waiting tickets with the semaphores that they wait for, unclaimed holds, and ended tickets. */
    final TicketTable<SemaphoreName, SemaphoreHold, EndedSemaphoreTicket> tickets =
            new TicketTable<>(SemaphoreLimits.ENDED_TICKETS_MAX);

    final SessionIndex<SemaphoreHold.Key, SemaphoreHold> sessionIndex = new SessionIndex<>();
    /** The claim deadline of each unclaimed hold, and the end of the lease of each claimed one. */
    private final Deadlines<SemaphoreHold.Key> ends = new Deadlines<>();

    private long held;
    private int holds;

    long held() {
        return held;
    }

    long heapBytes() {
        return (long) semaphores.size() * SEMAPHORE_HEAP_BYTES
                + sessionHeapBytes()
                + (long) tickets.ended().size() * ENDED_HEAP_BYTES;
    }

    /** The heap size of the holds and waits. */
    long sessionHeapBytes() {
        return (long) holds * HOLD_HEAP_BYTES + (long) tickets.waiting().size() * WAIT_HEAP_BYTES;
    }

    void create(Semaphore semaphore) {
        semaphores.put(semaphore.name, semaphore);
        creators.add(semaphore.creator);
    }

    void delete(Semaphore semaphore) {
        semaphores.remove(semaphore.name);
        creators.remove(semaphore.creator);
    }

    SemaphoreName nameOf(TicketId ticket) {
        var name = tickets.waiting(ticket);
        if (name == null) {
            throw new IllegalStateException("no such wait: " + ticket);
        }
        return name;
    }

    Semaphore named(SemaphoreName name) {
        var semaphore = semaphores.get(name);
        if (semaphore == null) {
            throw new IllegalStateException("no such semaphore: " + name);
        }
        return semaphore;
    }

    /** The owner of a ticket that was granted or has ended; null if there is none, or it is no longer kept. */
    @Nullable
    Owner ownerOf(TicketId ticket) {
        var hold = tickets.unclaimed(ticket);
        if (hold != null) {
            return hold.key.owner();
        }
        var past = tickets.ended(ticket);
        return past == null ? null : past.owner();
    }

    /** The hold that the ticket was granted, claimed or not; null if it has ended. */
    @Nullable
    SemaphoreHold holdOf(TicketId ticket) {
        var hold = tickets.unclaimed(ticket);
        if (hold != null) {
            return hold;
        }
        var past = tickets.ended(ticket);
        if (past == null || past.state() != SemaphoreTicketState.CLAIMED) {
            return null;
        }
        var semaphore = semaphores.get(past.semaphore());
        return semaphore == null ? null : semaphore.hold(past.hold());
    }

    void add(Semaphore semaphore, SemaphoreWaiter waiter) {
        semaphore.add(waiter);
        tickets.addWaiting(waiter.ticket(), semaphore.name, waiter.untilMillis());
        sessionIndex.addWait(waiter.owner().session(), waiter.ticket(), 1);
    }

    /** Creates a hold. This is the only method that does so. */
    SemaphoreHold grant(Semaphore semaphore, SemaphoreHolder holder) {
        if (!semaphore.grants(holder.permits())) {
            throw new IllegalStateException("INV-1: " + holder.permits() + " permits granted on " + semaphore.name);
        }
        var hold = new SemaphoreHold(semaphore.name, holder);
        add(semaphore, hold);
        return hold;
    }

    static SemaphoreEvent grantedTo(SemaphoreHold hold) {
        return new SemaphoreEvent.Granted(
                hold.key.semaphore(), hold.key.owner(), hold.key.token(), hold.permits, hold.ticket);
    }

    void add(Semaphore semaphore, SemaphoreHold hold) {
        semaphore.add(hold);
        sessionIndex.addHold(hold.key.owner().session(), hold.key, hold);
        until(hold, hold.untilMillis);
        if (hold.ticket != null && !hold.claimed) {
            tickets.addUnclaimed(hold.ticket, hold);
        }
        held += hold.permits;
        holds++;
    }

    /**
     * Removes a hold. This is the only method that does so. Afterwards the caller promotes the semaphore's waiters.
     *
     * @param state the final state of its ticket, if the grant was not claimed
     */
    Semaphore drop(SemaphoreHold hold, SemaphoreTicketState state) {
        var semaphore = named(hold.key.semaphore());
        semaphore.remove(hold);
        sessionIndex.removeHold(hold.key.owner().session(), hold.key);
        ends.clear(hold.key);
        held -= hold.permits;
        holds--;
        if (hold.ticket != null && !hold.claimed) {
            tickets.end(EndedSemaphoreTicket.of(hold.ticket, hold, state));
        }
        return semaphore;
    }

    /** Ends a wait without a grant. This is the only method that does so. */
    void endWait(Semaphore semaphore, SemaphoreWaiter waiter, SemaphoreTicketState state, List<Event> events) {
        remove(semaphore, waiter);
        tickets.end(EndedSemaphoreTicket.of(semaphore.name, waiter, state));
        events.add(new SemaphoreEvent.WaitEnded(waiter.ticket(), semaphore.name, waiter.owner(), state));
    }

    private void remove(Semaphore semaphore, SemaphoreWaiter waiter) {
        semaphore.remove(waiter);
        tickets.removeWaiting(waiter.ticket());
        sessionIndex.removeWait(waiter.owner().session(), waiter.ticket(), 1);
    }

    /**
     * Grants permits to waiters from the front of the queue, as long as there are enough. This is the only method that
     * does so.
     */
    void promote(Stamp at, Semaphore semaphore, List<Event> events) {
        for (var next = semaphore.next(); next != null; next = semaphore.next()) {
            remove(semaphore, next);
            var holder = new SemaphoreHolder(
                    next.owner(),
                    new FencingToken(at.sequence()),
                    next.permits(),
                    at.millis(),
                    false,
                    at.millis() + next.claimMillis(),
                    next.leaseMillis(),
                    next.ticket());
            events.add(grantedTo(grant(semaphore, holder)));
        }
    }

    /** Claims a hold, whose lease starts now. */
    void claim(Stamp at, SemaphoreHold hold) {
        if (hold.claimed) {
            return;
        }
        hold.claimed = true;
        if (hold.ticket != null) {
            tickets.end(EndedSemaphoreTicket.of(hold.ticket, hold, SemaphoreTicketState.CLAIMED));
        }
        until(hold, hold.leaseMillis == 0 ? SemaphoreHold.NEVER : at.millis() + hold.leaseMillis);
    }

    void until(SemaphoreHold hold, long millis) {
        hold.untilMillis = millis;
        if (millis == SemaphoreHold.NEVER) {
            ends.clear(hold.key);
        } else {
            ends.set(hold.key, millis);
        }
    }

    /** Releases some of the permits of a hold, which continues with the rest. */
    void giveBack(SemaphoreHold hold, int count) {
        named(hold.key.semaphore()).giveBack(hold, count);
        held -= count;
    }

    static SemaphoreEvent released(SemaphoreHold hold, int count) {
        return new SemaphoreEvent.Released(hold.key.semaphore(), hold.key.owner(), hold.key.token(), count);
    }

    static SemaphoreEvent lost(SemaphoreHold hold, SemaphoreEvent.Cause cause) {
        return new SemaphoreEvent.Lost(hold.key.semaphore(), hold.key.owner(), hold.key.token(), hold.permits, cause);
    }

    /**
     * Handles expired deadlines in chronological order, even if called late; at the same instant holds end before
     * waits do.
     */
    List<Event> timePassed(Stamp at) {
        var events = new ArrayList<Event>();
        for (long due = firstDeadline(); due <= at.millis(); due = firstDeadline()) {
            var end = ends.pollDue(due);
            var wait = end == null ? tickets.pollTimeout(due) : null;
            if (end != null) {
                endHold(at, end, events);
            }
            if (wait != null) {
                var semaphore = named(nameOf(wait));
                endWait(semaphore, semaphore.waiter(wait), SemaphoreTicketState.TIMED_OUT, events);
                promote(at, semaphore, events);
            }
        }
        return events;
    }

    private void endHold(Stamp at, SemaphoreHold.Key key, List<Event> events) {
        var hold = named(key.semaphore()).hold(key);
        if (hold == null) {
            throw new IllegalStateException("a deadline without a hold: " + key);
        }
        var semaphore = drop(hold, SemaphoreTicketState.UNCLAIMED);
        events.add(lost(hold, hold.claimed ? SemaphoreEvent.Cause.LEASE_ENDED : SemaphoreEvent.Cause.UNCLAIMED));
        promote(at, semaphore, events);
    }

    long firstDeadline() {
        return Math.min(
                ends.next().orElse(SemaphoreHold.NEVER), tickets.nextTimeout().orElse(SemaphoreHold.NEVER));
    }
}

package io.holdfast.semaphore;

import io.holdfast.core.FencingToken;
import io.holdfast.core.Owner;
import io.holdfast.core.PrefixScan;
import io.holdfast.core.Ranges;
import io.holdfast.core.SessionId;
import io.holdfast.core.TicketId;
import io.holdfast.semaphore.SemaphoreCommand.Acquire;
import io.holdfast.semaphore.SemaphoreCommand.Release;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Read-only queries of the semaphore state machine. Results are copies; call only on the thread that may read the
 * machine.
 */
public final class SemaphoreQueries {

    /** The maximum number of holders or waiters that one result lists by default; the total counts are not capped. */
    public static final int SHOWN_MAX = 100;

    private final SemaphoreTable table;

    SemaphoreQueries(SemaphoreTable table) {
        this.table = table;
    }

    /** A semaphore with its holders and waiters; null if it does not exist. */
    public @Nullable SemaphoreView inspect(SemaphoreName name) {
        return inspect(name, SHOWN_MAX);
    }

    /** A semaphore with at most this many holders, and as many waiters; null if it does not exist. */
    public @Nullable SemaphoreView inspect(SemaphoreName name, int limit) {
        var semaphore = table.semaphores.get(name);
        return semaphore == null ? null : view(semaphore, limit);
    }

    private static SemaphoreView view(Semaphore semaphore, int limit) {
        return new SemaphoreView(
                semaphore.name,
                semaphore.permits,
                semaphore.held(),
                semaphore.drained,
                semaphore.holds().stream().limit(limit).map(SemaphoreHold::view).toList(),
                semaphore.holds().size(),
                semaphore.queue().stream().limit(limit).toList(),
                semaphore.queue().size());
    }

    /** The state of a ticket; null if it never existed, or ended long ago. */
    public @Nullable SemaphoreTicketView ticket(TicketId ticket) {
        var name = table.tickets.waiting(ticket);
        if (name != null) {
            return waiting(table.named(name), ticket);
        }
        var hold = table.holdOf(ticket);
        var past = table.tickets.ended(ticket);
        if (past != null) {
            return ended(ticket, past.state(), past.semaphore(), past.owner(), past.permits(), hold);
        }
        return hold == null
                ? null
                : ended(
                        ticket,
                        SemaphoreTicketState.GRANTED,
                        hold.key.semaphore(),
                        hold.key.owner(),
                        hold.permits,
                        hold);
    }

    /**
     * The ticket with an unclaimed grant of the same permits and lease to the same owner, so that a repeated request
     * can claim it; null if there is none.
     */
    public @Nullable TicketId unclaimed(Acquire asked) {
        var first = new SemaphoreHold.Key(asked.semaphore(), new FencingToken(0), Owner.FIRST);
        var holds = table.sessionIndex.holds(asked.owner().session());
        return Ranges.stream(holds.tailMap(first).values())
                .takeWhile(hold -> hold.key.semaphore().equals(asked.semaphore()))
                .map(SemaphoreHold::view)
                .filter(holder -> !holder.claimed()
                        && holder.owner().equals(asked.owner())
                        && holder.permits() == asked.permits()
                        && holder.leaseMillis() == asked.leaseMillis())
                .map(SemaphoreHolder::ticket)
                .findFirst()
                .orElse(null);
    }

    /** The hold that this command would release permits of; null if the command will be refused. */
    public @Nullable SemaphoreHolder holder(Release command) {
        var semaphore = table.semaphores.get(command.semaphore());
        var mine = semaphore == null
                ? List.<SemaphoreHold>of()
                : semaphore.holds(new Owner(command.session(), ""), command.token()).stream()
                        .filter(hold -> command.owner() == null
                                || hold.key.owner().name().equals(command.owner()))
                        .toList();
        return mine.size() == 1 ? mine.getFirst().view() : null;
    }

    private static SemaphoreTicketView ended(
            TicketId ticket,
            SemaphoreTicketState state,
            SemaphoreName semaphore,
            Owner owner,
            int permits,
            @Nullable SemaphoreHold hold) {
        return new SemaphoreTicketView(
                ticket, state, semaphore, owner, permits, hold == null ? null : hold.view(), 0, 0, List.of());
    }

    private static SemaphoreTicketView waiting(Semaphore semaphore, TicketId ticket) {
        var mine = semaphore.waiter(ticket);
        int before = semaphore.countBefore(ticket);
        return new SemaphoreTicketView(
                ticket,
                SemaphoreTicketState.WAITING,
                semaphore.name,
                mine.owner(),
                mine.permits(),
                null,
                before + 1,
                semaphore.available(),
                semaphore.queue().stream().limit(Math.min(before, SHOWN_MAX)).toList());
    }

    /** Lists semaphores by name, after {@code after}. */
    public List<SemaphoreView> list(String prefix, @Nullable SemaphoreName after, int limit) {
        return PrefixScan.of(table.semaphores, prefix, after, SemaphoreName::new)
                .limit(limit)
                .map(semaphore -> view(semaphore, SHOWN_MAX))
                .toList();
    }

    /** The holds of the session, in order of the semaphores' names. */
    public List<HeldPermits> holdsOf(SessionId session) {
        return table.sessionIndex.holds(session).values().stream()
                .limit(SHOWN_MAX)
                .map(hold -> new HeldPermits(hold.key.semaphore(), hold.view()))
                .toList();
    }

    /** A semaphore and one of its holders. */
    public record HeldPermits(SemaphoreName semaphore, SemaphoreHolder holder) {}

    /** The waits of the session, the oldest first. */
    public List<SemaphoreTicketView> waitsOf(SessionId session) {
        return table.sessionIndex.waits(session).stream()
                .limit(SHOWN_MAX)
                .map(ticket -> waiting(table.named(table.nameOf(ticket)), ticket))
                .toList();
    }

    /** The total number of the session's holds; the list may be truncated. */
    public int holdCount(SessionId session) {
        return table.sessionIndex.holds(session).size();
    }

    /** The total number of the session's waits; the list may be truncated. */
    public int waitCount(SessionId session) {
        return table.sessionIndex.waits(session).size();
    }
}

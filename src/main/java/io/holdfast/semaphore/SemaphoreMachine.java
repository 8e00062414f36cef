package io.holdfast.semaphore;

import io.holdfast.core.CommandOutcome;
import io.holdfast.core.Event;
import io.holdfast.core.FencingToken;
import io.holdfast.core.Limit;
import io.holdfast.core.Machine;
import io.holdfast.core.Owner;
import io.holdfast.core.Quota;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.SessionId;
import io.holdfast.core.SessionIndex;
import io.holdfast.core.SharedTable;
import io.holdfast.core.Stamp;
import io.holdfast.core.TicketId;
import io.holdfast.core.UsageReport;
import io.holdfast.semaphore.SemaphoreCommand.Acquire;
import io.holdfast.semaphore.SemaphoreCommand.Cancel;
import io.holdfast.semaphore.SemaphoreCommand.Claim;
import io.holdfast.semaphore.SemaphoreCommand.Define;
import io.holdfast.semaphore.SemaphoreCommand.Delete;
import io.holdfast.semaphore.SemaphoreCommand.DeleteOwn;
import io.holdfast.semaphore.SemaphoreCommand.Drain;
import io.holdfast.semaphore.SemaphoreCommand.Extend;
import io.holdfast.semaphore.SemaphoreCommand.Release;
import io.holdfast.semaphore.SemaphoreCommand.Undrain;
import io.holdfast.semaphore.SemaphoreResult.Granted;
import io.holdfast.semaphore.SemaphoreResult.Reason;
import io.holdfast.semaphore.SemaphoreResult.Refused;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine of counting semaphores, each with a FIFO queue.
 *
 * <p>A request is granted when it is the first in the queue and there are enough permits, so a small request never
 * overtakes a large one. A grant to a queued request has to be claimed in time, or it passes to the next waiters,
 * because the client that waited may be gone. Invariants (the model tests use the same numbers):
 *
 * <ul>
 * <li>INV-1 a grant never brings the number of held permits above the size of the semaphore;
 * <li>INV-2 tokens grow from step to step, and an owner is granted at most once in a step;
 * <li>INV-3 no request is granted while an earlier one waits;
 * <li>INV-4 the first waiter asks for more permits than are available, or the semaphore is drained;
 * <li>INV-5 an owner waits for a semaphore with at most one ticket;
 * <li>INV-6 no waiter asks for more permits than the size of the semaphore;
 * <li>INV-7 every unclaimed grant has a deadline.
 * </ul>
 */
public final class SemaphoreMachine implements Machine<SemaphoreCommand>, SharedTable {

    private final SemaphoreTable table = new SemaphoreTable();

    @Override
    public CommandOutcome<SemaphoreResult> apply(Stamp at, SemaphoreCommand command) {
        return switch (command) {
            case Define define -> define(at, define);
            case Drain(var name) -> drain(name);
            case Undrain(var name) -> undrain(at, name);
            case Delete(var name) -> delete(name, null);
            case DeleteOwn(var name, var creator) -> delete(name, creator);
            case Acquire acquire -> acquire(at, acquire);
            case Release release -> release(at, release);
            case Extend extend -> extend(at, extend);
            case Cancel cancel -> cancel(at, cancel);
            case Claim claim -> claim(at, claim);
        };
    }

    private CommandOutcome<SemaphoreResult> define(Stamp at, Define command) {
        var semaphore = table.semaphores.get(command.semaphore());
        if (semaphore == null) {
            if (table.semaphores.size() >= SemaphoreLimits.SEMAPHORES_MAX) {
                return refused(Reason.SEMAPHORES_MAX);
            }
            var quota = command.quota();
            if (table.creators.isExhausted(quota)) {
                return refused(Reason.QUOTA);
            }
            var creator = quota == null ? null : quota.principal();
            table.create(new Semaphore(command.semaphore(), command.permits(), false, creator));
            return CommandOutcome.of(
                    new SemaphoreResult.Defined(command.permits(), 0),
                    new SemaphoreEvent.Defined(command.semaphore(), command.permits()));
        }
        if (command.onlyIfAbsent()) {
            return refused(Reason.EXISTS);
        }
        int before = semaphore.permits;
        var events = new ArrayList<Event>();
        if (before != command.permits()) {
            semaphore.permits = command.permits();
            events.add(new SemaphoreEvent.Resized(semaphore.name, semaphore.permits, before));
        }
        grantAgain(semaphore, events);
        for (var waiter : List.copyOf(semaphore.queue())) {
            if (waiter.permits() > semaphore.permits) {
                table.endWait(semaphore, waiter, SemaphoreTicketState.OUTSIZED, events);
            }
        }
        table.promote(at, semaphore, events);
        return new CommandOutcome<>(new SemaphoreResult.Defined(semaphore.permits, before), events);
    }

    private CommandOutcome<SemaphoreResult> drain(SemaphoreName name) {
        var semaphore = table.semaphores.get(name);
        if (semaphore == null) {
            return refused(Reason.UNKNOWN_SEMAPHORE);
        }
        var result = new SemaphoreResult.Drained(semaphore.held());
        if (semaphore.drained) {
            return CommandOutcome.of(result);
        }
        semaphore.drained = true;
        return CommandOutcome.of(result, new SemaphoreEvent.Drained(name, semaphore.held()));
    }

    private static void grantAgain(Semaphore semaphore, List<Event> events) {
        if (semaphore.drained) {
            semaphore.drained = false;
            events.add(new SemaphoreEvent.Undrained(semaphore.name));
        }
    }

    private CommandOutcome<SemaphoreResult> undrain(Stamp at, SemaphoreName name) {
        var semaphore = table.semaphores.get(name);
        if (semaphore == null) {
            return refused(Reason.UNKNOWN_SEMAPHORE);
        }
        var events = new ArrayList<Event>();
        grantAgain(semaphore, events);
        table.promote(at, semaphore, events);
        return new CommandOutcome<>(new SemaphoreResult.Undrained(), events);
    }

    private CommandOutcome<SemaphoreResult> delete(SemaphoreName name, @Nullable String ifCreator) {
        var semaphore = table.semaphores.get(name);
        if (semaphore == null) {
            return refused(Reason.UNKNOWN_SEMAPHORE);
        }
        if (ifCreator != null && !ifCreator.equals(semaphore.creator)) {
            return refused(Reason.NOT_CREATOR);
        }
        if (!semaphore.isUnused()) {
            return refused(Reason.IN_USE);
        }
        table.delete(semaphore);
        return CommandOutcome.of(new SemaphoreResult.Deleted(), new SemaphoreEvent.Deleted(name));
    }

    private CommandOutcome<SemaphoreResult> acquire(Stamp at, Acquire command) {
        var semaphore = table.semaphores.get(command.semaphore());
        if (semaphore == null) {
            return refused(Reason.UNKNOWN_SEMAPHORE);
        }
        if (command.permits() > semaphore.permits) {
            return refused(Reason.TOO_MANY);
        }
        var ticket = semaphore.ticketOf(command.owner());
        if (ticket != null) {
            return CommandOutcome.of(new SemaphoreResult.Busy(ticket));
        }
        if (table.sessionIndex.count(command.owner().session()) >= SemaphoreLimits.SESSION_ROWS_MAX) {
            return refused(Reason.SESSION_ROWS_MAX);
        }
        if (semaphore.queue().isEmpty() && semaphore.grants(command.permits())) {
            return granted(at, semaphore, command);
        }
        if (command.waitMillis() == 0) {
            return CommandOutcome.of(new SemaphoreResult.Exhausted(
                    semaphore.available(), semaphore.queue().size()));
        }
        if (semaphore.queue().size() >= SemaphoreLimits.WAITERS_MAX) {
            return refused(Reason.WAITERS_MAX);
        }
        return enqueue(at, semaphore, command);
    }

    private CommandOutcome<SemaphoreResult> granted(Stamp at, Semaphore semaphore, Acquire command) {
        long until = command.leaseMillis() == 0 ? SemaphoreHold.NEVER : at.millis() + command.leaseMillis();
        var holder = new SemaphoreHolder(
                command.owner(),
                new FencingToken(at.sequence()),
                command.permits(),
                at.millis(),
                true,
                until,
                command.leaseMillis(),
                null);
        var hold = table.grant(semaphore, holder);
        return CommandOutcome.of(
                new Granted(
                        semaphore.name, command.owner(), hold.key.token(), command.permits(), command.leaseMillis()),
                SemaphoreTable.grantedTo(hold));
    }

    private CommandOutcome<SemaphoreResult> enqueue(Stamp at, Semaphore semaphore, Acquire command) {
        var waiter = new SemaphoreWaiter(
                new TicketId(at.sequence()),
                command.owner(),
                command.permits(),
                at.millis(),
                at.millis() + command.waitMillis(),
                command.leaseMillis(),
                command.claimMillis());
        table.add(semaphore, waiter);
        return CommandOutcome.of(new SemaphoreResult.Waiting(waiter.ticket()));
    }

    private CommandOutcome<SemaphoreResult> release(Stamp at, Release command) {
        var found = find(command.semaphore(), command.session(), command.owner(), command.token());
        if (found.hold == null) {
            return refused(found.reason);
        }
        var hold = found.hold;
        var semaphore = table.named(command.semaphore());
        int count = Math.min(command.permits(), hold.permits);
        var events = new ArrayList<Event>();
        events.add(SemaphoreTable.released(hold, count));
        int left = hold.permits - count;
        if (left == 0) {
            table.drop(hold, SemaphoreTicketState.CANCELLED);
        } else {
            table.giveBack(hold, count);
        }
        table.promote(at, semaphore, events);
        return new CommandOutcome<>(new SemaphoreResult.Released(left), events);
    }

    private CommandOutcome<SemaphoreResult> extend(Stamp at, Extend command) {
        var found = find(command.semaphore(), command.session(), command.owner(), command.token());
        if (found.hold == null) {
            return refused(found.reason);
        }
        var hold = found.hold;
        table.claim(at, hold);
        long until = at.millis() + command.leaseMillis();
        table.until(hold, hold.untilMillis == SemaphoreHold.NEVER ? until : Math.max(hold.untilMillis, until));
        return CommandOutcome.of(new SemaphoreResult.Extended(hold.untilMillis - at.millis()));
    }

    /** The hold that a command refers to, or the reason to refuse the command. */
    private record Found(@Nullable SemaphoreHold hold, Reason reason) {}

    private Found find(SemaphoreName name, SessionId session, @Nullable String owner, FencingToken token) {
        var semaphore = table.semaphores.get(name);
        if (semaphore == null) {
            return new Found(null, Reason.UNKNOWN_SEMAPHORE);
        }
        var mine = semaphore.holds(new Owner(session, ""), token).stream()
                .filter(hold -> owner == null || hold.key.owner().name().equals(owner))
                .toList();
        if (mine.size() == 1) {
            return new Found(mine.getFirst(), Reason.LOST);
        }
        if (mine.size() > 1) {
            return new Found(null, Reason.AMBIGUOUS_OWNER);
        }
        return new Found(null, semaphore.hasGranted(token) ? Reason.NOT_OWNER : Reason.LOST);
    }

    private CommandOutcome<SemaphoreResult> cancel(Stamp at, Cancel command) {
        var name = table.tickets.waiting(command.ticket());
        if (name == null) {
            return cancelGranted(at, command);
        }
        var semaphore = table.named(name);
        var waiter = semaphore.waiter(command.ticket());
        if (!waiter.owner().session().equals(command.session())) {
            return refused(Reason.NOT_OWNER);
        }
        var events = new ArrayList<Event>();
        table.endWait(semaphore, waiter, SemaphoreTicketState.CANCELLED, events);
        table.promote(at, semaphore, events);
        return new CommandOutcome<>(new SemaphoreResult.Cancelled(false), events);
    }

    private CommandOutcome<SemaphoreResult> cancelGranted(Stamp at, Cancel command) {
        var owner = table.ownerOf(command.ticket());
        if (owner == null) {
            return refused(Reason.UNKNOWN_TICKET);
        }
        if (!owner.session().equals(command.session())) {
            return refused(Reason.NOT_OWNER);
        }
        var hold = table.holdOf(command.ticket());
        if (hold == null) {
            return CommandOutcome.of(new SemaphoreResult.Cancelled(false));
        }
        var events = new ArrayList<Event>();
        events.add(SemaphoreTable.released(hold, hold.permits));
        var semaphore = table.drop(hold, SemaphoreTicketState.CANCELLED);
        table.tickets.end(EndedSemaphoreTicket.of(command.ticket(), hold, SemaphoreTicketState.CANCELLED));
        table.promote(at, semaphore, events);
        return new CommandOutcome<>(new SemaphoreResult.Cancelled(true), events);
    }

    private CommandOutcome<SemaphoreResult> claim(Stamp at, Claim command) {
        if (table.tickets.waiting(command.ticket()) != null) {
            return refused(Reason.NOT_GRANTED);
        }
        var owner = table.ownerOf(command.ticket());
        if (owner == null) {
            return refused(Reason.UNKNOWN_TICKET);
        }
        if (!owner.session().equals(command.session())) {
            return refused(Reason.NOT_OWNER);
        }
        var hold = table.holdOf(command.ticket());
        if (hold == null) {
            return refused(Reason.NOT_GRANTED);
        }
        table.claim(at, hold);
        return CommandOutcome.of(new SemaphoreResult.Claimed(hold.key.token()));
    }

    private static CommandOutcome<SemaphoreResult> refused(Reason reason) {
        return CommandOutcome.of(new Refused(reason));
    }

    @Override
    public List<Event> sessionEnded(Stamp at, SessionId session) {
        var events = new ArrayList<Event>();
        var touched = new TreeSet<SemaphoreName>();
        for (var ticket : List.copyOf(table.sessionIndex.waits(session))) {
            var semaphore = table.named(table.nameOf(ticket));
            table.endWait(semaphore, semaphore.waiter(ticket), SemaphoreTicketState.SESSION_ENDED, events);
            touched.add(semaphore.name);
        }
        for (var hold : List.copyOf(table.sessionIndex.holds(session).values())) {
            table.drop(hold, SemaphoreTicketState.SESSION_ENDED);
            events.add(SemaphoreTable.lost(hold, SemaphoreEvent.Cause.SESSION_ENDED));
            touched.add(hold.key.semaphore());
        }
        touched.forEach(name -> table.promote(at, table.named(name), events));
        return events;
    }

    @Override
    public List<Event> timePassed(Stamp at) {
        return table.timePassed(at);
    }

    @Override
    public OptionalLong nextDeadline() {
        long first = table.firstDeadline();
        return first == SemaphoreHold.NEVER ? OptionalLong.empty() : OptionalLong.of(first);
    }

    @Override
    public boolean uses(SessionId session) {
        return table.sessionIndex.has(session);
    }

    @Override
    public long leasedUntilMillis(SessionId session) {
        return table.sessionIndex.holds(session).values().stream()
                .filter(hold -> hold.claimed && hold.untilMillis != SemaphoreHold.NEVER)
                .mapToLong(hold -> hold.untilMillis)
                .max()
                .orElse(0);
    }

    /** Read-only queries. */
    public SemaphoreQueries queries() {
        return new SemaphoreQueries(table);
    }

    public int semaphoreCount() {
        return table.semaphores.size();
    }

    /** How many permits of all semaphores are held. */
    public long heldCount() {
        return table.held();
    }

    public int waiterCount() {
        return table.tickets.waiting().size();
    }

    @Override
    public SessionIndex<?, ?> sessionIndex() {
        return table.sessionIndex;
    }

    /** Returns the commands that create the current semaphores in an empty machine. */
    public List<Define> definitions() {
        return table.semaphores.values().stream()
                .map(one -> new Define(
                        one.name,
                        one.permits,
                        false,
                        one.creator == null ? null : new Quota(one.creator, Integer.MAX_VALUE)))
                .toList();
    }

    @Override
    public boolean growsBy(SemaphoreCommand command) {
        return !(command instanceof Define define && table.semaphores.containsKey(define.semaphore()));
    }

    @Override
    public void reportUsage(UsageReport report) {
        report.add(Limit.SEMAPHORES, table.creators.largest(), table.semaphores.size(), SemaphoreLimits.SEMAPHORES_MAX);
        report.add(Limit.COMPLETED_TICKETS, table.tickets.ended().size(), SemaphoreLimits.ENDED_TICKETS_MAX);
        table.sessionIndex.reportUsage(report, SemaphoreLimits.SESSION_ROWS_MAX, table.sessionHeapBytes());
    }

    @Override
    public long heapBytes() {
        return table.heapBytes();
    }

    @Override
    public void save(RowSink sink) {
        SemaphoreSnapshot.save(table, sink);
    }

    @Override
    public void load(RowSource source, int version) {
        SemaphoreSnapshot.load(table, source);
    }
}

package io.holdfast.lock;

import io.holdfast.core.Command;
import io.holdfast.core.CommandOutcome;
import io.holdfast.core.Event;
import io.holdfast.core.FencingToken;
import io.holdfast.core.Guard;
import io.holdfast.core.GuardVerifier;
import io.holdfast.core.Limit;
import io.holdfast.core.Machine;
import io.holdfast.core.Rejection;
import io.holdfast.core.Result;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.SessionAware;
import io.holdfast.core.SessionId;
import io.holdfast.core.SessionIndex;
import io.holdfast.core.SessionOptions;
import io.holdfast.core.SharedTable;
import io.holdfast.core.Stamp;
import io.holdfast.core.TicketId;
import io.holdfast.core.UsageReport;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockCommand.Cancel;
import io.holdfast.lock.LockCommand.Claim;
import io.holdfast.lock.LockCommand.Convert;
import io.holdfast.lock.LockCommand.Extend;
import io.holdfast.lock.LockCommand.ExtendMinHold;
import io.holdfast.lock.LockCommand.ForceRelease;
import io.holdfast.lock.LockCommand.Release;
import io.holdfast.lock.LockCommand.RequestRevoke;
import io.holdfast.lock.LockEvent.Cause;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine of locks: shared, update and exclusive modes, a FIFO queue for each lock, and requests
 * for several locks at once.
 *
 * <p>A request is granted when, in all the locks it asks for, it conflicts with no holder and with no earlier waiter
 * (the rule of PostgreSQL's lock manager). So no request barges in, and neither readers nor writers starve. Invariants
 * (the model tests and the simulation use the same numbers):
 *
 * <ul>
 * <li>INV-1 no two holders of a lock conflict;
 * <li>INV-2 a lock's token never decreases, and grows with each grant that does not join a current epoch;
 * <li>INV-3 no request is granted a lock while it conflicts with an earlier waiter that may not be overtaken, except
 * for counted re-entries and conversions;
 * <li>INV-4 no waiter could be granted now;
 * <li>INV-5 an owner waits with at most one ticket;
 * <li>INV-6 the wait-for graph has no cycle.
 * </ul>
 */
public final class LockMachine implements Machine<LockCommand>, GuardVerifier, SessionAware, SharedTable {

    final LockTable table = new LockTable();
    final WaitForGraph graph = new WaitForGraph(table);
    final DeadlockResolver deadlockResolver = new DeadlockResolver(table, graph);
    final RevokeCommands revokeCommands = new RevokeCommands(table);
    private final HoldCommands holdCommands = new HoldCommands(table);
    private final AcquireCommands acquireCommands = new AcquireCommands(table, holdCommands, deadlockResolver);

    @Override
    public void setSessionOptions(SessionOptions sessions) {
        table.sessions = sessions;
    }

    @Override
    public CommandOutcome<LockResult> apply(Stamp at, LockCommand command) {
        var events = new ArrayList<Event>(0);
        var result = switch (command) {
            case Acquire acquire -> acquireCommands.acquire(at, acquire, events);
            case Convert convert -> acquireCommands.convert(at, convert, events);
            case Release release -> holdCommands.release(at, release, events);
            case Extend extend -> holdCommands.extend(at, extend, 0);
            case ExtendMinHold(var extension, long minHoldMillis) -> holdCommands.extend(at, extension, minHoldMillis);
            case Cancel cancel -> holdCommands.cancel(at, cancel, events);
            case Claim claim -> holdCommands.claim(at, claim);
            case RequestRevoke revoke -> revokeCommands.request(at, revoke, events);
            case ForceRelease force -> revokeCommands.force(at, force, events);
        };
        return new CommandOutcome<>(result, events);
    }

    @Override
    public @Nullable Rejection refusal(Guard guard) {
        var lock = table.locks.get(new LockName(guard.lock()));
        boolean isCurrent = lock != null && new FencingToken(guard.token()).equals(lock.token());
        return isCurrent ? null : new Rejection.GuardFailed(guard);
    }

    @Override
    public List<Event> sessionEnded(Stamp at, SessionId session) {
        var events = new ArrayList<Event>(0);
        table.promoteAll(at, table.drop(at, session, events), events);
        return events;
    }

    /**
     * Handles expired deadlines in chronological order, even if called late. At the same instant holds end before
     * waits do, so that a lock that comes free at the deadline of a wait is still granted.
     */
    @Override
    public List<Event> timePassed(Stamp at) {
        var events = new ArrayList<Event>(0);
        for (long due = firstDeadline(); due <= at.millis(); due = firstDeadline()) {
            actOn(at, due, events);
        }
        return events;
    }

    private void actOn(Stamp at, long due, List<Event> events) {
        var lease = table.leases.pollDue(due);
        if (lease != null) {
            table.lose(at, table.held(lease), Cause.LEASE_ENDED, 0, events);
            table.promote(at, lease.lock(), events);
            return;
        }
        var revoked = table.revocations.pollDue(due);
        if (revoked != null) {
            revokeCommands.graceEnded(at, table.held(revoked), events);
            table.promote(at, revoked.lock(), events);
            return;
        }
        var unclaimed = table.tickets.claims.pollDue(due);
        if (unclaimed != null) {
            endUnclaimedGrant(at, unclaimed, events);
            return;
        }
        var delay = table.lockDelays.pollDue(due);
        if (delay != null) {
            table.named(delay.lock()).open(delay.gone());
            table.promote(at, delay.lock(), events);
            return;
        }
        var wait = table.tickets.pollTimeout(due);
        if (wait != null) {
            var waiter = table.waiting(wait);
            table.endWait(waiter, LockTicketState.TIMED_OUT, 0, events);
            table.promoteAll(at, waiter.wants(), events);
        }
    }

    /** Revokes a grant that was not claimed in time, and promotes the next waiters. */
    private void endUnclaimedGrant(Stamp at, TicketId ticket, List<Event> events) {
        var granted = table.tickets.unclaimed(ticket);
        if (granted == null) {
            throw new IllegalStateException("a claim without a grant: " + ticket);
        }
        var holds = table.holdsOf(granted.ticket());
        table.tickets.end(granted.ticket().in(LockTicketState.UNCLAIMED));
        for (var hold : holds) {
            table.lose(at, hold, Cause.UNCLAIMED, 0, events);
        }
        for (var hold : holds) {
            table.promote(at, hold.lock.name, events);
        }
    }

    private long firstDeadline() {
        long first = table.leases.next().orElse(LockHold.NEVER);
        first = Math.min(first, table.revocations.next().orElse(LockHold.NEVER));
        first = Math.min(first, table.tickets.claims.next().orElse(LockHold.NEVER));
        first = Math.min(first, table.lockDelays.next().orElse(LockHold.NEVER));
        return Math.min(first, table.tickets.nextTimeout().orElse(LockHold.NEVER));
    }

    @Override
    public OptionalLong nextDeadline() {
        long first = firstDeadline();
        return first == LockHold.NEVER ? OptionalLong.empty() : OptionalLong.of(first);
    }

    @Override
    public boolean uses(SessionId session) {
        return table.sessionIndex.has(session);
    }

    @Override
    public long leasedUntilMillis(SessionId session) {
        return table.sessionIndex.holds(session).values().stream()
                .filter(hold -> hold.unclaimed == null && hold.hasLease())
                .mapToLong(hold -> hold.leaseUntilMillis)
                .max()
                .orElse(0);
    }

    /** Read-only queries. */
    public LockQueries queries() {
        return new LockQueries(this);
    }

    public int lockCount() {
        return table.locks.size();
    }

    public int holdCount() {
        return table.holds();
    }

    public int waiterCount() {
        return table.tickets.waiting().size();
    }

    public long deadlockCount() {
        return deadlockResolver.found();
    }

    /** How many owners the deadlock searches of this node have visited. */
    public long searchedOwners() {
        return graph.visited();
    }

    /** How many deadlock searches this node has aborted because too many owners wait. */
    public long truncatedSearches() {
        return deadlockResolver.truncated();
    }

    @Override
    public SessionIndex<?, ?> sessionIndex() {
        return table.sessionIndex;
    }

    @Override
    public @Nullable Result refusalBeyondShare(Command command, String principal) {
        return command instanceof Acquire acquire
                        && table.sessionIndex.hasFullShare(principal, lockCount(), LockLimits.LOCKS_MAX)
                        && !acquire.wants().stream().map(LockRequest::lock).allMatch(table.locks::containsKey)
                ? new LockResult.Refused(LockResult.Reason.LOCKS_MAX)
                : null;
    }

    @Override
    public void reportUsage(UsageReport report) {
        report.add(Limit.LOCKS, table.sessionIndex.largestPrincipal(), lockCount(), LockLimits.LOCKS_MAX);
        report.add(Limit.COMPLETED_TICKETS, table.tickets.ended().size(), LockLimits.ENDED_TICKETS_MAX);
        table.sessionIndex.reportUsage(report, LockLimits.SESSION_LOCKS_MAX, heapBytes());
    }

    @Override
    public boolean growsBy(LockCommand command) {
        return !(command instanceof Acquire acquire) || acquireCommands.heldAlready(acquire) == null;
    }

    @Override
    public long heapBytes() {
        return table.heapBytes();
    }

    @Override
    public void save(RowSink sink) {
        LockSnapshot.save(this, sink);
    }

    @Override
    public void load(RowSource source, int version) {
        LockSnapshot.load(this, source);
    }
}

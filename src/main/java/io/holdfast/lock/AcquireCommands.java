package io.holdfast.lock;

import io.holdfast.core.Event;
import io.holdfast.core.Owner;
import io.holdfast.core.Stamp;
import io.holdfast.core.TicketId;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockCommand.Convert;
import io.holdfast.lock.LockResult.Granted;
import io.holdfast.lock.LockResult.GrantedAll;
import io.holdfast.lock.LockResult.Reason;
import io.holdfast.lock.LockResult.Refused;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies the commands that may have to wait: acquire and convert. */
final class AcquireCommands {

    private final LockTable table;
    private final HoldCommands holdCommands;
    private final DeadlockResolver deadlockResolver;

    AcquireCommands(LockTable table, HoldCommands holdCommands, DeadlockResolver deadlockResolver) {
        this.table = table;
        this.holdCommands = holdCommands;
        this.deadlockResolver = deadlockResolver;
    }

    LockResult acquire(Stamp at, Acquire command, List<Event> events) {
        var mine = heldAlready(command);
        if (mine != null) {
            return command.wants().size() > 1
                    ? new Refused(Reason.ALREADY_HELD, mine.lock.name)
                    : reenter(at, mine, command.wants().getFirst().mode(), command.options());
        }
        var waiting = table.tickets.of(command.owner());
        if (waiting != null) {
            return new LockResult.Busy(waiting.ticket());
        }
        int wanted = command.wants().size();
        if (table.sessionIndex.count(command.owner().session()) + wanted > LockLimits.SESSION_LOCKS_MAX) {
            return new Refused(Reason.SESSION_LOCKS_MAX);
        }
        if (table.locks.size() + wanted > LockLimits.LOCKS_MAX && newLocks(command) > 0) {
            return new Refused(Reason.LOCKS_MAX);
        }
        var obstacle = obstacle(at, command);
        if (obstacle == null) {
            return grantAll(at, command, events);
        }
        if (command.options().waitMillis() == 0) {
            return obstacle;
        }
        var full = fullQueue(command.wants());
        if (full != null) {
            return wanted > 1 ? new Refused(Reason.WAITERS_MAX, full) : new Refused(Reason.WAITERS_MAX);
        }
        return queue(at, command.owner(), command.wants(), false, command.options(), events);
    }

    @Nullable
    LockHold heldAlready(Acquire command) {
        for (var lockRequest : command.wants()) {
            var lock = table.locks.get(lockRequest.lock());
            var hold = lock == null ? null : lock.holdOf(command.owner());
            if (hold != null) {
                return hold;
            }
        }
        return null;
    }

    private long newLocks(Acquire command) {
        return command.wants().stream()
                .filter(lockRequest -> !table.locks.containsKey(lockRequest.lock()))
                .count();
    }

    /** The first lock that cannot be granted now; null if all can. */
    private LockResult.@Nullable LockUnavailable obstacle(Stamp at, Acquire command) {
        for (var lockRequest : command.wants()) {
            var lock = table.locks.get(lockRequest.lock());
            if (lock != null && !lock.admits(lockRequest.mode())) {
                return held(at, lock, lockRequest.mode());
            }
        }
        return null;
    }

    private static LockResult.LockUnavailable held(Stamp at, Lock lock, LockMode mode) {
        return new LockResult.LockUnavailable(
                lock.name,
                lock.holders().size(),
                lock.queue().size(),
                Math.max(0, lock.delayedUntilMillis(mode) - at.millis()));
    }

    private LockResult grantAll(Stamp at, Acquire command, List<Event> events) {
        var holds = new ArrayList<LockHold>(command.wants().size());
        for (var lockRequest : command.wants()) {
            var lock = table.ensure(lockRequest.lock());
            var hold = table.grant(at, lock, command.owner(), lockRequest.mode(), command.options(), null);
            holds.add(hold);
            events.add(new LockEvent.Acquired(lock.name, hold.owner(), hold.mode, hold.token));
        }
        return granted(at, holds);
    }

    private static LockResult granted(Stamp at, List<LockHold> holds) {
        var first = holds.getFirst();
        long lease = HoldCommands.leaseMillis(at, first);
        return holds.size() == 1
                ? new Granted(first.lock.name, first.owner(), first.mode, first.token, first.count, lease)
                : new GrantedAll(
                        first.owner(), holds.stream().map(LockHold::grant).toList(), lease);
    }

    private LockResult reenter(Stamp at, LockHold mine, LockMode mode, AcquireOptions acquireOptions) {
        if (!mine.mode.covers(mode)) {
            return new Refused(Reason.WEAKER_MODE);
        }
        if (mine.count >= LockLimits.HOLD_COUNT_MAX) {
            return new Refused(Reason.HOLD_COUNT_MAX);
        }
        table.claim(mine);
        mine.count++;
        if (mine.hasLease() && acquireOptions.leaseMillis() > 0) {
            table.lease(mine, Math.max(mine.leaseUntilMillis, at.millis() + acquireOptions.leaseMillis()));
        }
        return granted(at, List.of(mine));
    }

    private @Nullable LockName fullQueue(List<LockRequest> lockRequests) {
        for (var lockRequest : lockRequests) {
            var lock = table.locks.get(lockRequest.lock());
            if (lock != null && lock.queue().size() >= LockLimits.WAITERS_MAX) {
                return lockRequest.lock();
            }
        }
        return null;
    }

    /**
     * Joins the queues. The wait may end in the same step: because it is the victim of a deadlock, or because it is
     * granted after another victim's wait has ended.
     */
    private LockResult queue(
            Stamp at,
            Owner owner,
            List<LockRequest> lockRequests,
            boolean conversion,
            AcquireOptions acquireOptions,
            List<Event> events) {
        var waiter = new LockWaiter(
                new TicketId(at.sequence()),
                owner,
                lockRequests,
                conversion,
                at.millis(),
                at.millis() + acquireOptions.waitMillis(),
                acquireOptions);
        table.add(waiter);
        deadlockResolver.resolve(at, waiter, events);
        if (table.tickets.waiting(waiter.ticket()) != null) {
            return new LockResult.Waiting(waiter.ticket());
        }
        var granted = table.claim(waiter.ticket());
        var past = granted == null ? table.tickets.past(waiter.ticket()) : granted;
        if (past == null) {
            throw new IllegalStateException("no outcome was recorded for the ended wait: " + waiter);
        }
        if (past.state() == LockTicketState.DEADLOCKED) {
            return new LockResult.Deadlocked(waiter.ticket(), past.deadlock());
        }
        var holds = table.holdsOf(past);
        return conversion ? HoldCommands.converted(at, holds.getFirst()) : granted(at, holds);
    }

    LockResult convert(Stamp at, Convert command, List<Event> events) {
        var found = new ArrayList<LockHold>(1);
        var refused = holdCommands.find(List.of(command.holdRef()), command.session(), command.owner(), found);
        if (refused != null) {
            return refused;
        }
        var hold = found.getFirst();
        boolean weaker = hold.mode.covers(command.to());
        var waiting = table.tickets.of(hold.owner());
        if (waiting != null && (!weaker || waiting.converts(hold.lock.name))) {
            return new LockResult.Busy(waiting.ticket());
        }
        table.claim(hold);
        if (weaker || hold.lock.admitsConversion(hold, command.to())) {
            table.convert(at, hold, command.to());
            events.add(new LockEvent.Converted(hold.lock.name, hold.owner(), hold.mode, hold.token));
            table.promote(at, hold.lock.name, events);
            return HoldCommands.converted(at, hold);
        }
        if (command.options().waitMillis() == 0) {
            return held(at, hold.lock, command.to());
        }
        var lockRequests = List.of(new LockRequest(hold.lock.name, command.to()));
        if (fullQueue(lockRequests) != null) {
            return new Refused(Reason.WAITERS_MAX);
        }
        return queue(at, hold.owner(), lockRequests, true, command.options(), events);
    }
}

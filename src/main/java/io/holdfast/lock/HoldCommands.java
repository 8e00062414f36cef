package io.holdfast.lock;

import io.holdfast.core.Event;
import io.holdfast.core.SessionId;
import io.holdfast.core.Stamp;
import io.holdfast.lock.LockCommand.Cancel;
import io.holdfast.lock.LockCommand.Claim;
import io.holdfast.lock.LockCommand.Extend;
import io.holdfast.lock.LockCommand.Release;
import io.holdfast.lock.LockResult.Reason;
import io.holdfast.lock.LockResult.Refused;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies the commands of holders and waiters: release, extend, cancel and claim. */
final class HoldCommands {

    private final LockTable table;

    HoldCommands(LockTable table) {
        this.table = table;
    }

    LockResult release(Stamp at, Release command, List<Event> events) {
        var found = new ArrayList<LockHold>(command.holdRefs().size());
        var refused = find(command.holdRefs(), command.session(), command.owner(), found);
        if (refused != null) {
            return refused;
        }
        int left = 0;
        for (var hold : found) {
            table.claim(hold);
            hold.count = Math.max(0, hold.count - command.count());
            left += hold.count;
            if (hold.count == 0) {
                table.giveBack(at, hold, events);
            }
        }
        for (var holdRef : command.holdRefs()) {
            table.promote(at, holdRef.lock(), events);
        }
        return new LockResult.Released(left);
    }

    LockResult extend(Stamp at, Extend command, long minHoldMillis) {
        var found = new ArrayList<LockHold>(command.holdRefs().size());
        var refused = find(command.holdRefs(), command.session(), command.owner(), found);
        if (refused != null) {
            return refused;
        }
        long until = at.millis() + command.leaseMillis();
        long least = LockHold.NEVER;
        for (var hold : found) {
            table.claim(hold);
            table.lease(hold, hold.hasLease() ? Math.max(hold.leaseUntilMillis, until) : until);
            if (minHoldMillis > 0) {
                hold.minUntilMillis = Math.max(hold.minUntilMillis, at.millis() + minHoldMillis);
            }
            least = Math.min(least, hold.leaseUntilMillis);
        }
        return new LockResult.Extended(least - at.millis());
    }

    /**
     * Adds the referenced holds to {@code found}. Returns the refusal for the first missing hold, or null if all
     * exist.
     */
    @Nullable
    Refused find(List<HoldRef> holdRefs, SessionId session, @Nullable String owner, List<LockHold> found) {
        for (var holdRef : holdRefs) {
            var lock = table.locks.get(holdRef.lock());
            var reason = lock == null || !holdRef.token().equals(lock.token())
                    ? Reason.LOST
                    : find(lock, session, owner, found);
            if (reason != null) {
                return holdRefs.size() > 1 ? new Refused(reason, holdRef.lock()) : new Refused(reason);
            }
        }
        return null;
    }

    private @Nullable Reason find(Lock lock, SessionId session, @Nullable String owner, List<LockHold> found) {
        var mine = table.holdsOf(session, lock.name);
        if (owner == null && mine.size() > 1) {
            return Reason.AMBIGUOUS_OWNER;
        }
        for (var hold : mine) {
            if (owner == null || hold.owner().name().equals(owner)) {
                found.add(hold);
                return null;
            }
        }
        return Reason.NOT_OWNER;
    }

    LockResult cancel(Stamp at, Cancel command, List<Event> events) {
        var waiter = table.tickets.waiting(command.ticket());
        if (waiter == null) {
            return cancelEnded(at, command, events);
        }
        if (!waiter.owner().session().equals(command.session())) {
            return new Refused(Reason.NOT_OWNER);
        }
        table.endWait(waiter, LockTicketState.CANCELLED, 0, events);
        table.promoteAll(at, waiter.wants(), events);
        return new LockResult.Cancelled(false);
    }

    private LockResult cancelEnded(Stamp at, Cancel command, List<Event> events) {
        var past = table.tickets.past(command.ticket());
        if (past == null) {
            return new Refused(Reason.UNKNOWN_TICKET);
        }
        if (!past.owner().session().equals(command.session())) {
            return new Refused(Reason.NOT_OWNER);
        }
        var holds = table.holdsOf(past);
        if (holds.isEmpty()) {
            return new LockResult.Cancelled(false);
        }
        if (past.conversion()) {
            return converted(
                    at, holds.getFirst()); // a granted conversion remains in effect; its owner needs the new token
        }
        table.claim(command.ticket());
        table.tickets.end(past.in(LockTicketState.CANCELLED));
        for (var hold : holds) {
            table.giveBack(at, hold, events);
        }
        for (var hold : holds) {
            table.promote(at, hold.lock.name, events);
        }
        return new LockResult.Cancelled(true);
    }

    static LockResult converted(Stamp at, LockHold hold) {
        return new LockResult.Converted(
                hold.lock.name, hold.owner(), hold.mode, hold.token, hold.count, leaseMillis(at, hold));
    }

    LockResult claim(Stamp at, Claim command) {
        var past = table.tickets.past(command.ticket());
        if (past == null) {
            return new Refused(
                    table.tickets.waiting(command.ticket()) == null ? Reason.UNKNOWN_TICKET : Reason.NOT_GRANTED);
        }
        if (!past.owner().session().equals(command.session())) {
            return new Refused(Reason.NOT_OWNER);
        }
        var holds = table.holdsOf(past);
        if (holds.size() < past.grants().size()) {
            return new Refused(past.state() == LockTicketState.GRANTED ? Reason.LOST : Reason.NOT_GRANTED);
        }
        table.claim(command.ticket());
        return new LockResult.Claimed(past.owner(), past.grants(), leaseMillis(at, holds.getFirst()));
    }

    /** The rest of the hold's lease; 0 if it has none. */
    static long leaseMillis(Stamp at, LockHold hold) {
        return hold.hasLease() ? hold.leaseUntilMillis - at.millis() : 0;
    }
}

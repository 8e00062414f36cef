package io.holdfast.lock;

import io.holdfast.core.Event;
import io.holdfast.core.Stamp;
import io.holdfast.lock.LockCommand.ForceRelease;
import io.holdfast.lock.LockCommand.RequestRevoke;
import io.holdfast.lock.LockResult.Reason;
import io.holdfast.lock.LockResult.Refused;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;

/** Applies requests to revoke a lock and forced releases, and keeps a record of the holds that were force-released. */
final class RevokeCommands {

    private final LockTable table;
    private final ArrayDeque<ForcedRelease> records = new ArrayDeque<>();

    RevokeCommands(LockTable table) {
        this.table = table;
    }

    LockResult request(Stamp at, RequestRevoke command, List<Event> events) {
        var lock = table.locks.get(command.lock());
        if (lock == null || lock.holders().isEmpty()) {
            return new Refused(Reason.NOT_HELD);
        }
        var revocation = new Revocation(command.reason(), at.millis() + command.graceMillis(), command.force());
        for (var hold : lock.holders()) {
            table.revoke(hold, revocation);
            events.add(new LockEvent.RevokeRequested(lock.name, hold.owner(), hold.token, revocation));
        }
        return new LockResult.RevokeRequested(lock.holders().size());
    }

    LockResult force(Stamp at, ForceRelease command, List<Event> events) {
        var lock = table.locks.get(command.lock());
        var meant = lock == null
                ? List.<LockHold>of()
                : lock.holders().stream()
                        .filter(hold ->
                                command.token() == null || command.token().equals(hold.token))
                        .filter(hold -> command.owner() == null
                                || command.owner().equals(hold.owner().name()))
                        .filter(hold -> command.ownerSession() == null
                                || command.ownerSession().equals(hold.owner().session()))
                        .toList();
        if (meant.isEmpty()) {
            return new Refused(Reason.NOT_HELD);
        }
        for (var hold : meant) {
            take(at, hold, command.reason(), command.by(), command.delayMillis(), events);
        }
        table.promote(at, command.lock(), events);
        return new LockResult.ForceReleased(meant.size());
    }

    private void take(Stamp at, LockHold hold, String reason, String by, long delayMillis, List<Event> events) {
        record(new ForcedRelease(
                at.sequence(), at.millis(), hold.lock.name, hold.owner(), hold.mode, hold.token, reason, by));
        table.lose(at, hold, LockEvent.Cause.FORCED, delayMillis, events);
    }

    /** Ends a hold by force because its holder did not release it within the grace period. */
    void graceEnded(Stamp at, LockHold hold, List<Event> events) {
        take(at, hold, hold.revocation == null ? "" : hold.revocation.reason(), "", 0, events);
    }

    void record(ForcedRelease release) {
        records.addLast(release);
        if (records.size() > LockLimits.RECORDS_MAX) {
            records.removeFirst();
        }
    }

    /** The last forced releases, oldest first. */
    Collection<ForcedRelease> records() {
        return records;
    }
}

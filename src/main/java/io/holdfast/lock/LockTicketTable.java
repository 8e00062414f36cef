package io.holdfast.lock;

import io.holdfast.core.Deadlines;
import io.holdfast.core.Owner;
import io.holdfast.core.TicketId;
import io.holdfast.core.TicketTable;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The tickets of all locks. An owner waits with one ticket at a time. */
final class LockTicketTable extends TicketTable<LockWaiter, LockTicketTable.Unclaimed, EndedLockTicket> {

    /** A grant that must be claimed by {@code untilMillis}, in cluster time. */
    record Unclaimed(EndedLockTicket ticket, long untilMillis) {}

    private final Map<Owner, LockWaiter> byOwner = new LinkedHashMap<>();
    final Deadlines<TicketId> claims = new Deadlines<>();

    LockTicketTable() {
        super(LockLimits.ENDED_TICKETS_MAX);
    }

    void add(LockWaiter waiter) {
        addWaiting(waiter.ticket(), waiter, waiter.untilMillis());
        byOwner.put(waiter.owner(), waiter);
    }

    void remove(LockWaiter waiter) {
        removeWaiting(waiter.ticket());
        byOwner.remove(waiter.owner());
    }

    /** The one waiter that the owner can have; null if it does not wait. */
    @Nullable
    LockWaiter of(Owner owner) {
        return byOwner.get(owner);
    }

    void awaitClaim(Unclaimed granted) {
        addUnclaimed(granted.ticket().ticket(), granted);
        claims.set(granted.ticket().ticket(), granted.untilMillis());
    }

    /** A ticket that was granted, claimed or not, or has ended; null if it still waits or is no longer kept. */
    @Nullable
    EndedLockTicket past(TicketId ticket) {
        var granted = unclaimed(ticket);
        return granted == null ? ended(ticket) : granted.ticket();
    }
}

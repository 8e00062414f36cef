package io.holdfast.lock;

import io.holdfast.core.FencingToken;
import io.holdfast.core.Owner;
import io.holdfast.core.TicketId;
import io.holdfast.core.TicketTable;
import java.util.List;

/**
 * A ticket whose wait is over, and how it ended.
 *
 * @param grants the requested locks, with the tokens of the grant; token 0 if it was not granted
 * @param grantedAt log sequence of the grant, which distinguishes its holds from later ones; 0 if it was not granted
 * @param deadlock the number of the deadlock whose victim it was; 0 if it was none
 */
record EndedLockTicket(
        TicketId ticket,
        Owner owner,
        List<Grant> grants,
        boolean conversion,
        LockTicketState state,
        long grantedAt,
        long deadlock)
        implements TicketTable.Ended {

    static EndedLockTicket of(LockWaiter waiter, LockTicketState state, long deadlock) {
        var grants = waiter.wants().stream()
                .map(lockRequest -> new Grant(lockRequest.lock(), lockRequest.mode(), FencingToken.NONE))
                .toList();
        return new EndedLockTicket(waiter.ticket(), waiter.owner(), grants, waiter.conversion(), state, 0, deadlock);
    }

    static EndedLockTicket granted(LockWaiter waiter, List<Grant> grants, long sequence) {
        return new EndedLockTicket(
                waiter.ticket(), waiter.owner(), grants, waiter.conversion(), LockTicketState.GRANTED, sequence, 0);
    }

    EndedLockTicket in(LockTicketState newState) {
        return new EndedLockTicket(ticket, owner, grants, conversion, newState, grantedAt, deadlock);
    }
}

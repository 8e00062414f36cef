package io.holdfast.lock.web;

import static io.holdfast.lock.LockPrimitive.LOCKS;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.core.TicketId;
import io.holdfast.lock.AcquireOptions;
import io.holdfast.lock.HoldRef;
import io.holdfast.lock.LockCommand;
import io.holdfast.lock.LockCommand.Cancel;
import io.holdfast.lock.LockCommand.Convert;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockResult.Converted;
import io.holdfast.web.routing.GrantWait;
import io.holdfast.web.ticket.GrantClaims;
import io.holdfast.web.ticket.TicketReplies;
import org.jspecify.annotations.Nullable;

/**
 * Waits for the conversion of a hold. A granted conversion needs no claim, because its owner holds the lock already;
 * so if the client has disconnected, nobody would undo the new mode until the session ends. Therefore the wait ends
 * when its client disconnects, and the hold is put back into its old mode.
 */
final class LockConversion {

    private final CoordinationGroup coordinationGroup;
    private final LockTickets tickets;

    LockConversion(CoordinationGroup coordinationGroup, LockTickets tickets) {
        this.coordinationGroup = coordinationGroup;
        this.tickets = tickets;
    }

    /** The mode of the hold before its conversion; null if this node does not see the hold. */
    @Nullable
    LockMode modeBefore(Convert command) {
        return coordinationGroup.readLocal(
                LOCKS,
                (locks, _) -> locks.queries().inspect(command.holdRef().lock()).holders().stream()
                        .filter(holder -> holder.owner().session().equals(command.session())
                                && (command.owner() == null
                                        || holder.owner().name().equals(command.owner())))
                        .map(holder -> holder.mode())
                        .findFirst()
                        .orElse(null));
    }

    /** @param before the mode of the hold before the conversion; null if it is not known */
    TicketReplies.TicketStatus<LockTickets.TicketExplanation> awaitGrant(
            TicketId ticket, Convert command, @Nullable LockMode before, GrantWait wait) {
        var seen = tickets.stayWhileConnected(ticket, wait);
        if (seen != null) {
            return seen;
        }
        // The conversion may have been granted just before the cancellation. The owner does not know the new token
        // anyway.
        if (submit(new Cancel(ticket, command.session())) instanceof Converted converted
                && before != null
                && GrantClaims.isUntold()) {
            var holdRef = new HoldRef(converted.lock(), converted.token());
            submit(new Convert(
                    holdRef, command.session(), converted.owner().name(), before, AcquireOptions.plain(0, 0)));
        }
        throw GrantClaims.clientGone();
    }

    private Result submit(LockCommand command) {
        return coordinationGroup.submit(Request.unkeyed(command)).result();
    }
}

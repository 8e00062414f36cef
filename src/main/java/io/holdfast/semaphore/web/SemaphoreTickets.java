package io.holdfast.semaphore.web;

import static io.holdfast.semaphore.SemaphorePrimitive.SEMAPHORES;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.OutcomeUnknownException;
import io.holdfast.core.Command;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.core.TicketId;
import io.holdfast.semaphore.SemaphoreCommand.Claim;
import io.holdfast.semaphore.SemaphoreCommand.Release;
import io.holdfast.semaphore.SemaphoreHolder;
import io.holdfast.semaphore.SemaphoreMachine;
import io.holdfast.semaphore.SemaphoreTicketState;
import io.holdfast.semaphore.SemaphoreTicketView;
import io.holdfast.semaphore.web.SemaphoreResponses.AcquisitionView;
import io.holdfast.semaphore.web.SemaphoreResponses.HeldView;
import io.holdfast.semaphore.web.SemaphoreResponses.WaitingView;
import io.holdfast.web.Problem;
import io.holdfast.web.WaitProblems;
import io.holdfast.web.ticket.AwaitedTicket;
import io.holdfast.web.ticket.TicketReplies;
import io.holdfast.web.ticket.TicketWaits;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Component;

/** The tickets of semaphores. */
@Component
final class SemaphoreTickets extends TicketReplies<SemaphoreMachine, SemaphoreTicketView, AcquisitionView> {

    private final CoordinationGroup coordinationGroup;
    private final SemaphoreProblems problems;

    SemaphoreTickets(CoordinationGroup coordinationGroup, TicketWaits waits, SemaphoreProblems problems) {
        super(SEMAPHORES, waits);
        this.coordinationGroup = coordinationGroup;
        this.problems = problems;
    }

    @Override
    protected @Nullable SemaphoreTicketView find(SemaphoreMachine semaphores, TicketId id) {
        return semaphores.queries().ticket(id);
    }

    @Override
    protected SessionId session(SemaphoreTicketView ticket) {
        return ticket.owner().session();
    }

    @Override
    protected boolean isWaiting(SemaphoreTicketView ticket) {
        return ticket.state() == SemaphoreTicketState.WAITING;
    }

    @Override
    protected boolean isUnclaimed(SemaphoreTicketView ticket) {
        return ticket.state() == SemaphoreTicketState.GRANTED;
    }

    @Override
    protected Command claim(TicketId id, SessionId session) {
        return new Claim(id, session);
    }

    @Override
    protected @Nullable Command giveBack(SemaphoreTicketView ticket) {
        var hold = ticket.hold();
        return hold == null
                ? null
                : new Release(
                        ticket.semaphore(), hold.owner().session(), hold.owner().name(), hold.token(), hold.permits());
    }

    @Override
    protected String path(TicketId id, SemaphoreTicketView ticket) {
        return AwaitedTicket.path("semaphores", ticket.semaphore().value(), id);
    }

    @Override
    protected ResponseEntity<AcquisitionView> answer(
            SemaphoreTicketView ticket,
            long nowMillis,
            @Nullable Long ttlMillis,
            Function<Problem, RuntimeException> refuse) {
        var id = ticket.ticket().toString();
        return switch (ticket.state()) {
            case WAITING -> ResponseEntity.accepted().body(WaitingView.of(ticket));
            case GRANTED, CLAIMED -> {
                var hold = ticket.hold();
                if (hold == null) {
                    throw refuse.apply(problems.lost(ticket.semaphore()));
                }
                yield ResponseEntity.ok(HeldView.of(ticket, hold, nowMillis, ttlMillis));
            }
            case UNCLAIMED -> throw refuse.apply(WaitProblems.unclaimed(id));
            case TIMED_OUT ->
                throw refuse.apply(WaitProblems.timedOut(
                        ticket.semaphore() + " did not have enough permits in time; send a new acquire request", id));
            case CANCELLED -> throw refuse.apply(WaitProblems.cancelled(id));
            case SESSION_ENDED ->
                throw refuse.apply(
                        WaitProblems.sessionEnded(ticket.owner().session().toString()));
            case OUTSIZED ->
                throw refuse.apply(problems.exceeds(ticket.semaphore()).with("ticket", id));
        };
    }

    /** The hold that this command would release permits of; null if the command will be refused. */
    @Nullable
    SemaphoreHolder holder(Release command) {
        return coordinationGroup.readLocal(
                SEMAPHORES, (semaphores, _) -> semaphores.queries().holder(command));
    }

    /**
     * Claims the grant that the owner has released some permits of, so that it keeps the rest. The state machine does
     * not claim it, and cannot be changed, because it replays old log entries.
     *
     * @throws OutcomeUnknownException if the claim fails: the release is committed, and its retry claims again
     */
    void claimRest(Release released) {
        var holder = holder(released);
        if (holder != null && !holder.claimed() && holder.ticket() != null) {
            try {
                var unused = coordinationGroup.submit(Request.unkeyed(new Claim(holder.ticket(), released.session())));
            } catch (ClusterException e) {
                throw new OutcomeUnknownException(
                        "the permits were released, but the claim of the rest failed: " + e.getMessage());
            }
        }
    }
}

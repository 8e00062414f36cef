package io.holdfast.lock.web;

import static io.holdfast.lock.LockPrimitive.LOCKS;

import io.holdfast.cluster.SessionLeases;
import io.holdfast.core.Command;
import io.holdfast.core.SessionId;
import io.holdfast.core.TicketId;
import io.holdfast.lock.HoldRef;
import io.holdfast.lock.LockCommand.Claim;
import io.holdfast.lock.LockCommand.Release;
import io.holdfast.lock.LockMachine;
import io.holdfast.lock.LockTicketState;
import io.holdfast.lock.LockTicketView;
import io.holdfast.lock.WaitEdge;
import io.holdfast.lock.web.AcquisitionResponses.AcquisitionView;
import io.holdfast.web.Api;
import io.holdfast.web.Problem;
import io.holdfast.web.WaitProblems;
import io.holdfast.web.ticket.TicketReplies;
import io.holdfast.web.ticket.TicketWaits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Component;

/** The tickets of locks. */
@Component
final class LockTickets extends TicketReplies<LockMachine, LockTickets.TicketExplanation, AcquisitionView> {

    /** @param waits the chain of wait-for edges that blocks the ticket */
    record TicketExplanation(LockTicketView ticket, List<WaitEdge> waits) {}

    private final LockProblems problems;
    private final SessionLeases leases;

    LockTickets(TicketWaits waits, LockProblems problems, SessionLeases leases) {
        super(LOCKS, waits);
        this.problems = problems;
        this.leases = leases;
    }

    @Override
    protected @Nullable TicketExplanation find(LockMachine locks, TicketId id) {
        var ticket = locks.queries().ticket(id);
        return ticket == null
                ? null
                : new TicketExplanation(ticket, locks.queries().chain(id));
    }

    @Override
    protected SessionId session(TicketExplanation found) {
        return found.ticket().owner().session();
    }

    @Override
    protected boolean isWaiting(TicketExplanation found) {
        return found.ticket().state() == LockTicketState.WAITING;
    }

    @Override
    protected boolean isUnclaimed(TicketExplanation found) {
        var ticket = found.ticket();
        return ticket.state() == LockTicketState.GRANTED && !ticket.isClaimed() && !ticket.conversion();
    }

    @Override
    protected Command claim(TicketId id, SessionId session) {
        return new Claim(id, session);
    }

    /** Releases one acquisition only: the owner may have acquired the lock again in the meantime. */
    @Override
    protected @Nullable Command giveBack(TicketExplanation found) {
        var ticket = found.ticket();
        if (ticket.conversion() || ticket.holds().size() < ticket.grants().size()) {
            return null;
        }
        var holdRefs = new ArrayList<HoldRef>();
        for (int i = 0; i < ticket.holds().size(); i++) {
            holdRefs.add(new HoldRef(
                    ticket.grants().get(i).lock(), ticket.holds().get(i).token()));
        }
        var owner = ticket.owner();
        return new Release(holdRefs, owner.session(), owner.name(), 1);
    }

    @Override
    protected String path(TicketId id, TicketExplanation found) {
        return Api.V1 + "/tickets/" + id;
    }

    @Override
    protected ResponseEntity<AcquisitionView> answer(
            TicketExplanation found,
            long nowMillis,
            @Nullable Long ttlMillis,
            Function<Problem, RuntimeException> refuse) {
        var ticket = found.ticket();
        if (isWaiting(found)) {
            return ResponseEntity.accepted()
                    .body(AcquisitionResponses.waiting(ticket, found.waits(), nowMillis, leases));
        }
        if (ticket.holds().size() < ticket.grants().size()) {
            throw refuse.apply(failure(ticket));
        }
        return ResponseEntity.ok(
                ticket.holds().size() == 1
                        ? AcquisitionResponses.HeldView.of(
                                ticket, ticket.holds().getFirst(), nowMillis, ttlMillis)
                        : AcquisitionResponses.HeldAllView.of(ticket, nowMillis, ttlMillis));
    }

    /** The problem for a ticket that no longer waits and does not hold all of its locks. */
    Problem failure(LockTicketView ticket) {
        var number = ticket.ticket().toString();
        return switch (ticket.state()) {
            case WAITING -> throw new IllegalStateException("the ticket is still waiting: " + number);
            case GRANTED, LOST -> problems.lost(ticket.lock());
            case TIMED_OUT ->
                WaitProblems.timedOut("timed out waiting for " + ticket.lock() + "; send a new acquire request", number)
                        .with("lock", ticket.lock().value());
            case DEADLOCKED -> problems.deadlock(ticket.ticket(), ticket.deadlock());
            case UNCLAIMED -> WaitProblems.unclaimed(number);
            case CANCELLED -> WaitProblems.cancelled(number);
            case SESSION_ENDED ->
                WaitProblems.sessionEnded(ticket.owner().session().toString());
        };
    }
}

package io.holdfast.election.web;

import static io.holdfast.election.ElectionPrimitive.ELECTIONS;

import io.holdfast.core.Command;
import io.holdfast.core.SessionId;
import io.holdfast.core.TicketId;
import io.holdfast.election.ElectionCommand.Claim;
import io.holdfast.election.ElectionCommand.Resign;
import io.holdfast.election.ElectionEvent.ElectionTopic;
import io.holdfast.election.ElectionMachine;
import io.holdfast.election.ElectionName;
import io.holdfast.election.ElectionTicketState;
import io.holdfast.election.ElectionTicketView;
import io.holdfast.election.ElectionView;
import io.holdfast.election.web.ElectionResponses.CandidacyView;
import io.holdfast.election.web.ElectionResponses.StateView;
import io.holdfast.election.web.ElectionResponses.WaitingView;
import io.holdfast.election.web.ElectionResponses.WonView;
import io.holdfast.web.Problem;
import io.holdfast.web.WaitProblems;
import io.holdfast.web.ticket.AwaitedTicket;
import io.holdfast.web.ticket.SeenVersion;
import io.holdfast.web.ticket.TicketReplies;
import io.holdfast.web.ticket.TicketWaits;
import io.holdfast.web.ticket.TicketWaits.TicketQuery;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Component;

/** The tickets of elections, and waits for changes of an election. */
@Component
final class ElectionTickets extends TicketReplies<ElectionMachine, ElectionTicketView, CandidacyView> {

    /** The state of an election for an observer that waits for a version greater than {@code after}. */
    private record Observed(ElectionView election, long nowMillis, long after) implements AwaitedTicket {

        @Override
        public boolean isWaiting() {
            return election.version() <= after;
        }

        @Override
        public @Nullable Command claim() {
            return null;
        }
    }

    private final TicketWaits waits;
    private final ElectionProblems problems;

    ElectionTickets(TicketWaits waits, ElectionProblems problems) {
        super(ELECTIONS, waits);
        this.waits = waits;
        this.problems = problems;
    }

    /** The state of an election as soon as its version is greater than {@code after}, or after the timeout. */
    StateView observe(ElectionName name, long after, Duration timeout, int limit) {
        var seen = new SeenVersion(after);
        TicketQuery<ElectionMachine, Observed> ticketQuery = new TicketQuery<>(
                ELECTIONS,
                (elections, now) -> {
                    var election = elections.queries().inspect(name, limit);
                    return new Observed(election, now, seen.atMost(election.version()));
                },
                new ElectionTopic(name));
        var observed = waits.poll(ticketQuery, timeout);
        return StateView.whole(observed.election(), observed.nowMillis());
    }

    @Override
    protected @Nullable ElectionTicketView find(ElectionMachine elections, TicketId id) {
        return elections.queries().ticket(id);
    }

    @Override
    protected SessionId session(ElectionTicketView ticket) {
        return ticket.candidate().session();
    }

    @Override
    protected boolean isWaiting(ElectionTicketView ticket) {
        return ticket.state() == ElectionTicketState.WAITING;
    }

    @Override
    protected boolean isUnclaimed(ElectionTicketView ticket) {
        return ticket.state() == ElectionTicketState.ELECTED;
    }

    @Override
    protected Command claim(TicketId id, SessionId session) {
        return new Claim(id, session);
    }

    @Override
    protected @Nullable Command giveBack(ElectionTicketView ticket) {
        var leader = ticket.leader();
        return leader == null || ticket.state() != ElectionTicketState.CLAIMED
                ? null
                : new Resign(ticket.election(), leader.candidate().session(), leader.term());
    }

    @Override
    protected String path(TicketId id, ElectionTicketView ticket) {
        return AwaitedTicket.path("elections", ticket.election().value(), id);
    }

    @Override
    protected ResponseEntity<CandidacyView> answer(
            ElectionTicketView ticket,
            long nowMillis,
            @Nullable Long ttlMillis,
            Function<Problem, RuntimeException> refuse) {
        var id = ticket.ticket().toString();
        return switch (ticket.state()) {
            case WAITING -> ResponseEntity.accepted().body(WaitingView.of(ticket, nowMillis));
            case ELECTED, CLAIMED -> {
                var leader = ticket.leader();
                if (leader == null) {
                    throw refuse.apply(problems.lost(ticket.election()));
                }
                yield ResponseEntity.ok(WonView.of(ticket, leader, ttlMillis));
            }
            case UNCLAIMED -> throw refuse.apply(WaitProblems.unclaimed(id));
            case TIMED_OUT ->
                throw refuse.apply(WaitProblems.timedOut(
                        ticket.election() + " did not become vacant in time; send a new campaign request", id));
            case WITHDRAWN -> throw refuse.apply(WaitProblems.cancelled(id));
            case SESSION_ENDED ->
                throw refuse.apply(
                        WaitProblems.sessionEnded(ticket.candidate().session().toString()));
        };
    }
}

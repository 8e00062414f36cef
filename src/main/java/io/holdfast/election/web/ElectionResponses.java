package io.holdfast.election.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.election.ElectionCommand.Campaign;
import io.holdfast.election.ElectionLeader;
import io.holdfast.election.ElectionResult.Elected;
import io.holdfast.election.ElectionTicketView;
import io.holdfast.election.ElectionView;
import io.holdfast.election.ElectionWaiter;
import io.holdfast.web.SessionRequest;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * JSON responses of elections. Durations are milliseconds; terms and tickets are strings, because they have 64 bits.
 */
final class ElectionResponses {

    private ElectionResponses() {}

    /** The state of a candidate: elected or waiting. */
    @Schema(name = "Candidacy")
    sealed interface CandidacyView permits WonView, WaitingView {}

    /** An election that the candidate won. */
    @Schema(name = "WonElection")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record WonView(
            String election,
            @Schema(allowableValues = "LEADING") String state,
            String candidate,
            String session,

            @Schema(description = "The fencing token of this leader; increases with each new leader")
            String term,

            String value,

            @Schema(description = "How long the implicit session lives without a keepalive") @Nullable
            Long ttlMillis,

            @Schema(description = "The ticket with which the candidate waited") @Nullable
            String ticket)
            implements CandidacyView {

        /** Takes the session from the result: a repeated request has a new session id, which was never opened. */
        static WonView of(Elected elected, SessionRequest<Campaign> parsed) {
            return new WonView(
                    elected.election().value(),
                    "LEADING",
                    elected.candidate().name(),
                    elected.candidate().session().toString(),
                    elected.term().toString(),
                    parsed.command().value(),
                    parsed.ttlMillis(),
                    null);
        }

        static WonView of(ElectionTicketView ticket, ElectionLeader leader, @Nullable Long ttlMillis) {
            return new WonView(
                    ticket.election().value(),
                    "LEADING",
                    leader.candidate().name(),
                    leader.candidate().session().toString(),
                    leader.term().toString(),
                    leader.value(),
                    ttlMillis,
                    ticket.ticket().toString());
        }
    }

    /** A waiting candidate with its ticket. */
    @Schema(name = "WaitingCandidate")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record WaitingView(
            String election,
            @Schema(allowableValues = "WAITING") String state,
            String ticket,
            String candidate,
            String session,

            @Schema(description = "Position among the candidates; 1 is elected next")
            int position,

            @Nullable LeaderView leader)
            implements CandidacyView {

        static WaitingView of(ElectionTicketView ticket, long nowMillis) {
            return new WaitingView(
                    ticket.election().value(),
                    "WAITING",
                    ticket.ticket().toString(),
                    ticket.candidate().name(),
                    ticket.candidate().session().toString(),
                    ticket.position(),
                    LeaderView.of(ticket.leader(), nowMillis));
        }
    }

    /** The leader of an election. */
    @Schema(name = "ElectionLeader")
    record LeaderView(
            String candidate,
            String session,
            String term,
            String value,
            int priority,
            long leadingMillis,

            @Schema(
                    description =
                            "Whether leadership has been claimed; if not claimed in time, it passes to the next candidate")
            boolean claimed) {

        static @Nullable LeaderView of(@Nullable ElectionLeader leader, long nowMillis) {
            return leader == null
                    ? null
                    : new LeaderView(
                            leader.candidate().name(),
                            leader.candidate().session().toString(),
                            leader.term().toString(),
                            leader.value(),
                            leader.priority(),
                            Math.max(0, nowMillis - leader.sinceMillis()),
                            leader.claimed());
        }
    }

    /** A waiting candidate. */
    @Schema(name = "ElectionCandidate")
    record CandidateView(
            String ticket,
            String candidate,
            String session,
            String value,
            int priority,
            int position,
            long waitingMillis,

            @Schema(description = "How long until the wait times out")
            long remainingMillis) {

        static List<CandidateView> of(List<ElectionWaiter> queue, long nowMillis) {
            var views = new ArrayList<CandidateView>(queue.size());
            for (var waiter : queue) {
                views.add(new CandidateView(
                        waiter.ticket().toString(),
                        waiter.candidate().name(),
                        waiter.candidate().session().toString(),
                        waiter.value(),
                        waiter.priority(),
                        views.size() + 1,
                        Math.max(0, nowMillis - waiter.sinceMillis()),
                        Math.max(0, waiter.untilMillis() - nowMillis)));
            }
            return views;
        }
    }

    /** The state of an election. */
    @Schema(name = "Election")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record StateView(
            String election,

            @Schema(allowableValues = {"LED", "VACANT"}) String state,

            @Schema(
                    description =
                            "Grows with each change of the leader or of its value, but not when the candidates change")
            String version,

            @Schema(description = "Left out if the election is vacant") @Nullable
            LeaderView leader,

            int candidateCount,

            @Schema(description = "The first candidates, by default 100, in order of succession; omitted in lists")
            @Nullable
            List<CandidateView> candidates) {

        static StateView whole(ElectionView election, long nowMillis) {
            return of(election, nowMillis, CandidateView.of(election.waiters(), nowMillis));
        }

        static StateView row(ElectionView election, long nowMillis) {
            return of(election, nowMillis, null);
        }

        private static StateView of(ElectionView election, long nowMillis, @Nullable List<CandidateView> candidates) {
            return new StateView(
                    election.election().value(),
                    election.leader() == null ? "VACANT" : "LED",
                    Long.toString(election.version()),
                    LeaderView.of(election.leader(), nowMillis),
                    election.waiterCount(),
                    candidates);
        }
    }

    /** A page of elections. */
    @Schema(name = "ElectionPage")
    record PageView(
            List<StateView> elections,

            @Schema(description = "Cursor for the next page; null on the last page") @JsonInclude @Nullable
            String cursor) {}

    /** The new value of a leader. */
    @Schema(name = "ProclaimedValue")
    record ProclaimedView(
            String election,
            @Schema(allowableValues = "LEADING") String state,
            String term,
            String value) {}

    /** A leadership that was resigned. */
    @Schema(name = "ResignedOffice")
    record ResignedView(
            String election,
            @Schema(allowableValues = "RESIGNED") String state) {}

    /** A leadership that was transferred. */
    @Schema(name = "TransferredOffice")
    record TransferredView(
            String election,
            @Schema(allowableValues = "TRANSFERRED") String state,

            @Schema(description = "The new leader, which still has to claim the leadership")
            String candidate,

            String session,
            String term) {}

    /** A candidate that was withdrawn. */
    @Schema(name = "WithdrawnCandidate")
    record WithdrawnView(
            String ticket,

            @Schema(allowableValues = {"WITHDRAWN", "RESIGNED"})
            String state) {}

    /** A leadership in the list of a session's resources. */
    @Schema(name = "SessionOffice")
    record SessionOfficeView(String election, String candidate, String term) {

        static List<SessionOfficeView> of(ElectionView election) {
            var leader = election.leader();
            return leader == null
                    ? List.of()
                    : List.of(new SessionOfficeView(
                            election.election().value(),
                            leader.candidate().name(),
                            leader.term().toString()));
        }
    }

    /** A waiting candidate in the list of a session's resources. */
    @Schema(name = "SessionCandidacy")
    record SessionCandidacyView(String ticket, String election, String candidate, int position) {

        static SessionCandidacyView of(ElectionTicketView ticket) {
            return new SessionCandidacyView(
                    ticket.ticket().toString(),
                    ticket.election().value(),
                    ticket.candidate().name(),
                    ticket.position());
        }
    }
}

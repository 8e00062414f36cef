package io.holdfast.election.web;

import static io.swagger.v3.oas.annotations.media.Schema.RequiredMode.REQUIRED;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.holdfast.election.Candidate;
import io.holdfast.election.ElectionCommand.Campaign;
import io.holdfast.election.ElectionCommand.Proclaim;
import io.holdfast.election.ElectionCommand.Resign;
import io.holdfast.election.ElectionCommand.Transfer;
import io.holdfast.election.ElectionName;
import io.holdfast.election.ElectionTerm;
import io.holdfast.web.Durations;
import io.holdfast.web.RandomIds;
import io.holdfast.web.RequestInput;
import io.holdfast.web.SessionRequest;
import io.holdfast.web.openapi.TicketDocs;
import io.swagger.v3.oas.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** Bodies of requests to elections. */
final class ElectionRequests {

    private ElectionRequests() {}

    private static ElectionTerm leaderTerm(@Nullable String term) {
        return new ElectionTerm(RequestInput.number("term", RequestInput.required("term", term)));
    }

    /** The body of a request to campaign for leadership. */
    record CampaignRequest(
            @Schema(description = "The session that will lead; without one, an implicit session is opened") @Nullable
            String session,

            @Schema(
                    description =
                            "The name of the candidate, 1 to 255 characters; a transfer of leadership refers to it",
                    requiredMode = REQUIRED)
            @Nullable
            String candidate,

            @Schema(description = TicketDocs.SESSION_TTL) @Nullable
            String ttl,

            @Schema(
                    description =
                            "A value that observers of the leader see, such as its address; at most 1,024 characters")
            @Nullable
            String value,

            @Schema(
                    description =
                            "-10 to 10, by default 0. The highest priority wins; ties go to the earliest candidate")
            @Nullable
            Integer priority,

            @Schema(description = "How long to wait as a candidate if another one leads: 0s (the default) to 10m")
            @JsonProperty("wait")
            @Nullable
            String waitTime,

            @Schema(
                    description =
                            "Time limit for a waiting candidate to claim leadership before it passes to the next candidate: "
                                    + "1s to 60s, by default 5s")
            @Nullable
            String claim) {

        private static final long CLAIM_MILLIS_DEFAULT = 5_000;

        SessionRequest<Campaign> parse(ElectionName election, RandomIds randomIds) {
            var name = RequestInput.required("candidate", candidate);
            return SessionRequest.parse(session, "candidate", candidate, ttl, randomIds, runner -> {
                long waitMillis = Durations.millis("wait", waitTime, 0);
                long claimMillis = Durations.millis("claim", claim, CLAIM_MILLIS_DEFAULT);
                return new Campaign(
                        election,
                        new Candidate(runner, name),
                        value == null ? "" : value,
                        priority == null ? 0 : priority,
                        waitMillis,
                        claimMillis);
            });
        }
    }

    /** The body of a request to change the value of the leader. */
    record ProclaimRequest(
            @Schema(description = "The session that leads", requiredMode = REQUIRED) @Nullable
            String session,

            @Schema(description = "The term returned when leadership was granted", requiredMode = REQUIRED) @Nullable
            String term,

            @Schema(description = "The new value: at most 1,024 characters", requiredMode = REQUIRED) @Nullable
            String value) {

        Proclaim parse(ElectionName election) {
            var leader = RequestInput.session(session);
            var leaderTerm = leaderTerm(term);
            var said = RequestInput.required("value", value);
            return RequestInput.valid(() -> new Proclaim(election, leader, leaderTerm, said));
        }
    }

    /** The body of a request to resign leadership. */
    record ResignRequest(
            @Schema(description = "The session that leads", requiredMode = REQUIRED) @Nullable
            String session,

            @Schema(description = "The term returned when leadership was granted", requiredMode = REQUIRED) @Nullable
            String term) {

        Resign parse(ElectionName election) {
            var leader = RequestInput.session(session);
            return new Resign(election, leader, leaderTerm(term));
        }
    }

    /** The body of a request to transfer leadership. */
    record TransferRequest(
            @Schema(description = "The session that leads", requiredMode = REQUIRED) @Nullable
            String session,

            @Schema(description = "The term returned when leadership was granted", requiredMode = REQUIRED) @Nullable
            String term,

            @Schema(description = "The name of a waiting candidate", requiredMode = REQUIRED) @Nullable
            String to) {

        Transfer parse(ElectionName election) {
            var leader = RequestInput.session(session);
            var leaderTerm = leaderTerm(term);
            var successor = RequestInput.required("to", to);
            return RequestInput.valid(() -> new Transfer(election, leader, leaderTerm, successor));
        }
    }
}

package io.holdfast.election.web;

import static io.holdfast.election.ElectionPrimitive.ELECTIONS;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.election.ElectionName;
import io.holdfast.election.ElectionResult;
import io.holdfast.election.ElectionResult.Busy;
import io.holdfast.election.ElectionResult.Claimed;
import io.holdfast.election.ElectionResult.Elected;
import io.holdfast.election.ElectionResult.Leads;
import io.holdfast.election.ElectionResult.Proclaimed;
import io.holdfast.election.ElectionResult.Refused;
import io.holdfast.election.ElectionResult.Resigned;
import io.holdfast.election.ElectionResult.Taken;
import io.holdfast.election.ElectionResult.Transferred;
import io.holdfast.election.ElectionResult.Waiting;
import io.holdfast.election.web.ElectionRequests.CampaignRequest;
import io.holdfast.election.web.ElectionRequests.ProclaimRequest;
import io.holdfast.election.web.ElectionRequests.ResignRequest;
import io.holdfast.election.web.ElectionRequests.TransferRequest;
import io.holdfast.election.web.ElectionResponses.CandidacyView;
import io.holdfast.election.web.ElectionResponses.PageView;
import io.holdfast.election.web.ElectionResponses.ProclaimedView;
import io.holdfast.election.web.ElectionResponses.ResignedView;
import io.holdfast.election.web.ElectionResponses.StateView;
import io.holdfast.election.web.ElectionResponses.TransferredView;
import io.holdfast.election.web.ElectionResponses.WonView;
import io.holdfast.web.Api;
import io.holdfast.web.ListQuery;
import io.holdfast.web.Page;
import io.holdfast.web.PollTimeout;
import io.holdfast.web.RandomIds;
import io.holdfast.web.RequestInput;
import io.holdfast.web.Results;
import io.holdfast.web.WaitProblems;
import io.holdfast.web.openapi.TicketDocs;
import io.holdfast.web.routing.CoordinationMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springdoc.core.annotations.ParameterObject;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Endpoints of elections and their leaders. */
@RestController
@RequestMapping(path = Api.V1 + "/elections", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Elections")
class ElectionController {

    private final CoordinationGroup coordinationGroup;
    private final RandomIds randomIds;
    private final ElectionTickets electionTickets;
    private final ElectionProblems problems;

    ElectionController(
            CoordinationGroup coordinationGroup,
            RandomIds randomIds,
            ElectionTickets electionTickets,
            ElectionProblems problems) {
        this.coordinationGroup = coordinationGroup;
        this.randomIds = randomIds;
        this.electionTickets = electionTickets;
        this.problems = problems;
    }

    @PostMapping(path = "/{name}/campaign", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "campaign", summary = "Campaign for leadership", description = """
            Returns 200 with a term, which is a fencing token, if the candidate is elected: at once if there is no \
            leader. If another candidate leads, the response is 409, unless `wait` specifies how long to wait as a \
            candidate: then the request is held until its wait ends. With `poll`, it returns 202 with a ticket after \
            that time. The greatest \
            priority is elected first, and among equals the earliest candidate; a greater priority does not replace \
            a leader. A candidate that is elected after a wait loses the leadership to the next one unless a client \
            polls for it within the `claim` timeout. Without `session`, an implicit session is opened; it ends \
            automatically when it neither leads nor waits.""")
    ResponseEntity<CandidacyView> campaign(
            @Parameter(description = "Any text of 1 to 255 bytes, percent-encoded", example = "scheduler") @PathVariable
                    String name,
            @Parameter(description = TicketDocs.POLL, example = "1s") @RequestParam(required = false) @Nullable
                    String poll,
            @RequestBody CampaignRequest body,
            CoordinationMutation mutation) {
        var election = election(name);
        var parsed = body.parse(election, randomIds).atLevel(mutation.featureLevel());
        var wait = mutation.grantWait(poll);
        var command = parsed.command();
        var candidate = command.candidate().name();
        var claimed = parsed.implicitSession() != null
                ? null
                : electionTickets.claimAgain(
                        mutation,
                        command.session(),
                        (elections, _) -> elections.queries().unclaimed(command),
                        ElectionResult.class);
        var result =
                claimed == null ? mutation.submit(parsed.implicitSession(), command, ElectionResult.class) : claimed;
        return switch (result) {
            case Elected elected -> ResponseEntity.ok(WonView.of(elected, parsed));
            case Claimed(var term) ->
                ResponseEntity.ok(WonView.of(new Elected(election, command.candidate(), term), parsed));
            case Waiting(var ticket) -> {
                var seen = electionTickets.awaitGrant(ticket, parsed.implicitSession(), wait);
                yield electionTickets.answer(seen, parsed.ttlMillis(), mutation::refuse);
            }
            case Taken _ -> throw mutation.refuse(problems.taken(election, candidate));
            case Busy(var ticket) -> throw mutation.refuse(WaitProblems.busy(candidate, ticket.toString()));
            case Leads(var term) -> throw mutation.refuse(ElectionProblems.leadsAlready(candidate, term.toString()));
            case Refused(var reason) -> throw mutation.refuse(problems.refused(election, reason));
            case ElectionResult other -> throw Results.unexpected(other);
        };
    }

    @PostMapping(path = "/{name}/proclaim", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "proclaim", summary = "Change the value of the leader", description = """
            Observers of the election see the new value. A session that no longer leads in this term gets 409 \
            `leadership-lost`.""")
    ProclaimedView proclaim(
            @PathVariable String name, @RequestBody ProclaimRequest body, CoordinationMutation mutation) {
        var command = body.parse(election(name));
        return switch (mutation.submit(command, ElectionResult.class)) {
            case Proclaimed _ ->
                new ProclaimedView(name, "LEADING", command.term().toString(), command.value());
            case Refused(var reason) -> throw mutation.refuse(problems.refused(command.election(), reason));
            case ElectionResult other -> throw Results.unexpected(other);
        };
    }

    @PostMapping(path = "/{name}/resign", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "resign", summary = "Resign leadership", description = """
            The first candidate is elected in the same step.""")
    ResignedView resign(@PathVariable String name, @RequestBody ResignRequest body, CoordinationMutation mutation) {
        var command = body.parse(election(name));
        return switch (mutation.submit(command, ElectionResult.class)) {
            case Resigned _ -> new ResignedView(name, "RESIGNED");
            case Refused(var reason) -> throw mutation.refuse(problems.refused(command.election(), reason));
            case ElectionResult other -> throw Results.unexpected(other);
        };
    }

    @PostMapping(path = "/{name}/transfer", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "transferLeadership", summary = "Transfer leadership to a candidate", description = """
            Elects the named candidate, regardless of its priority and position; if several share the name, the \
            first is chosen. The new leader must claim the leadership in time, or the first waiting candidate is \
            elected.""")
    TransferredView transfer(
            @PathVariable String name, @RequestBody TransferRequest body, CoordinationMutation mutation) {
        var command = body.parse(election(name));
        return switch (mutation.submit(command, ElectionResult.class)) {
            case Transferred(var candidate, var term) ->
                new TransferredView(
                        name,
                        "TRANSFERRED",
                        candidate.name(),
                        candidate.session().toString(),
                        term.toString());
            case Refused(var reason) -> throw mutation.refuse(problems.refused(command.election(), reason));
            case ElectionResult other -> throw Results.unexpected(other);
        };
    }

    @GetMapping("/{name}")
    @Operation(operationId = "getElection", summary = "Show or observe an election", description = """
            Linearizable on every node. With `after`, the request is held for up to `wait` until the election's \
            version is greater, and answered with the state at that time; pass the version of one response as \
            `after` of the next request to follow the leader (short-lived leaders may be skipped). An election \
            without a leader is VACANT; elections need not be created.""")
    StateView get(
            @PathVariable String name,
            @Parameter(description = "The last version that the client has seen")
                    @RequestParam(required = false)
                    @Nullable
                    String after,
            @Parameter(description = "Long-poll timeout: 0s (default) to 60s; values above 45s are treated as 45s")
                    @RequestParam(defaultValue = "0s")
                    String wait,
            @Parameter(description = "How many candidates to list: 1 to 10,000, by default 100")
                    @RequestParam(required = false)
                    @Nullable
                    Integer limit) {
        var timeout = PollTimeout.parse("wait", wait);
        int listed = RequestInput.ownerLimit(limit);
        return after == null
                ? electionTickets.observe(election(name), -1, Duration.ZERO, listed)
                : electionTickets.observe(election(name), RequestInput.number("after", after), timeout, listed);
    }

    @GetMapping
    @Operation(operationId = "listElections", summary = "List the elections that have a leader", description = """
            Ordered by name and paginated: pass the `cursor` of one page to get the next.""")
    PageView list(@ParameterObject ListQuery query) {
        var prefix = query.start();
        var after = query.after(ElectionName::new);
        int rows = query.rows();
        return coordinationGroup.read(ELECTIONS, (elections, now) -> {
            var page = elections.queries().list(prefix, after, rows);
            return new PageView(
                    page.stream().map(view -> StateView.row(view, now)).toList(),
                    Page.cursorAfter(page.size() < rows ? null : page.getLast().election()));
        });
    }

    static ElectionName election(String name) {
        return RequestInput.name(ElectionName::new, name);
    }
}

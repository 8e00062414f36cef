package io.holdfast.election.web;

import io.holdfast.election.ElectionCommand.Withdraw;
import io.holdfast.election.ElectionResult;
import io.holdfast.election.ElectionResult.Reason;
import io.holdfast.election.ElectionResult.Refused;
import io.holdfast.election.ElectionResult.Withdrawn;
import io.holdfast.election.web.ElectionResponses.CandidacyView;
import io.holdfast.election.web.ElectionResponses.WithdrawnView;
import io.holdfast.web.Api;
import io.holdfast.web.PollTimeout;
import io.holdfast.web.RequestInput;
import io.holdfast.web.Results;
import io.holdfast.web.WaitProblems;
import io.holdfast.web.openapi.TicketDocs;
import io.holdfast.web.routing.CoordinationMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.tags.Tag;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Endpoints of election tickets: show or await one, and withdraw the candidate. */
@RestController
@RequestMapping(path = Api.V1 + "/elections/{name}/tickets/{ticket}", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Elections")
class ElectionTicketController {

    private final ElectionTickets electionTickets;

    ElectionTicketController(ElectionTickets electionTickets) {
        this.electionTickets = electionTickets;
    }

    @GetMapping
    @Operation(operationId = "getCandidacy", summary = "Show or await an election ticket", description = """
            Works on any node. Long-polls for up to `wait` while the ticket is pending. A 200 response means that \
            the leadership has been claimed; if no client polls for it within the `claim` timeout, the next \
            candidate is elected, and the ticket returns 409 `grant-unclaimed`. Polling does not keep the session \
            alive: a client that waits for longer than its session's ttl has to send keepalives.""")
    ResponseEntity<CandidacyView> get(
            @PathVariable String name,
            @Parameter(description = "The ticket", example = "43") @PathVariable String ticket,
            @Parameter(description = TicketDocs.WAIT, example = "1s") @RequestParam(defaultValue = "0s") String wait) {
        var election = ElectionController.election(name);
        return electionTickets.poll(
                RequestInput.ticket(ticket),
                found -> found.election().equals(election),
                PollTimeout.parse("wait", wait));
    }

    @DeleteMapping
    @Operation(operationId = "withdrawCandidacy", summary = "Withdraw from an election", description = """
            A candidate that was elected in the meantime resigns, and the response says so.""")
    WithdrawnView withdraw(
            @PathVariable String name,
            @Parameter(description = "The ticket", example = "43") @PathVariable String ticket,
            @Parameter(description = "The waiting session", example = "b8d7c6a5f4e3029181706f5e4d3c2b1a") @RequestParam
                    String session,
            CoordinationMutation mutation) {
        var election = ElectionController.election(name);
        var command = new Withdraw(RequestInput.ticket(ticket), RequestInput.session(session));
        electionTickets.requireResource(
                command.ticket(), found -> found.election().equals(election));
        return switch (mutation.submit(command, ElectionResult.class)) {
            case Withdrawn(boolean resigned) -> new WithdrawnView(ticket, resigned ? "RESIGNED" : "WITHDRAWN");
            case Refused(var reason) -> throw mutation.refuse(WaitProblems.notCancelled(reason == Reason.NOT_OWNER));
            case ElectionResult other -> throw Results.unexpected(other);
        };
    }
}

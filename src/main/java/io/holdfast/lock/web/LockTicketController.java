package io.holdfast.lock.web;

import io.holdfast.lock.LockCommand.Cancel;
import io.holdfast.lock.LockResult;
import io.holdfast.lock.LockResult.Cancelled;
import io.holdfast.lock.LockResult.Converted;
import io.holdfast.lock.LockResult.Reason;
import io.holdfast.lock.LockResult.Refused;
import io.holdfast.lock.web.AcquisitionResponses.AcquisitionView;
import io.holdfast.lock.web.LockResponses.CancelledView;
import io.holdfast.web.Api;
import io.holdfast.web.PollTimeout;
import io.holdfast.web.Problem;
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

/** Endpoints of lock tickets: show or await one, and cancel its wait. */
@RestController
@RequestMapping(path = Api.V1 + "/tickets/{ticket}", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Locks")
class LockTicketController {

    private final LockTickets tickets;

    LockTicketController(LockTickets tickets) {
        this.tickets = tickets;
    }

    @GetMapping
    @Operation(operationId = "getTicket", summary = "Show or await a ticket", description = """
            Long-polls for up to `wait`. If the ticket is still pending, the response lists the chain of blocking \
            owners. Fetching a grant claims it; a grant not claimed within the `claim` timeout passes to the next \
            waiter. Polling does not keep the session alive: a client that waits for longer than its session's ttl \
            has to send keepalives.""")
    ResponseEntity<AcquisitionView> get(
            @Parameter(description = "The ticket", example = "23") @PathVariable String ticket,
            @Parameter(description = TicketDocs.WAIT, example = "1s") @RequestParam(defaultValue = "0s") String wait) {
        return tickets.poll(RequestInput.ticket(ticket), PollTimeout.parse("wait", wait));
    }

    @DeleteMapping
    @Operation(operationId = "cancelTicket", summary = "Cancel a wait for locks", description = """
            If the ticket was granted in the meantime, its locks are released, and the response says so. A \
            conversion that was granted in the meantime remains in effect: the response includes the current mode \
            and token of the hold.""")
    CancelledView cancel(
            @Parameter(description = "The ticket", example = "23") @PathVariable String ticket,
            @Parameter(description = "The waiting session", example = "7f3b0f6c2f7d4d0f9c1a5e8b6d2c4a10") @RequestParam
                    String session,
            CoordinationMutation mutation) {
        var command = new Cancel(RequestInput.ticket(ticket), RequestInput.session(session));
        return switch (mutation.submit(command, LockResult.class)) {
            case Cancelled(boolean released) -> CancelledView.of(ticket, released);
            case Converted converted -> CancelledView.tooLate(ticket, converted);
            case Refused refusal -> throw mutation.refuse(refused(refusal.reason()));
            case LockResult other -> throw Results.unexpected(other);
        };
    }

    static Problem refused(Reason reason) {
        return switch (reason) {
            case UNKNOWN_TICKET -> WaitProblems.unknownTicket();
            case NOT_OWNER -> Problem.of(LockProblems.NOT_OWNER, "the ticket belongs to another session");
            default -> throw new IllegalStateException("unexpected reason for refusing a cancellation: " + reason);
        };
    }
}

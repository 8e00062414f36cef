package io.holdfast.semaphore.web;

import io.holdfast.semaphore.SemaphoreCommand.Cancel;
import io.holdfast.semaphore.SemaphoreResult;
import io.holdfast.semaphore.SemaphoreResult.Cancelled;
import io.holdfast.semaphore.SemaphoreResult.Reason;
import io.holdfast.semaphore.SemaphoreResult.Refused;
import io.holdfast.semaphore.web.SemaphoreResponses.AcquisitionView;
import io.holdfast.semaphore.web.SemaphoreResponses.CancelledView;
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

/** Endpoints of permit tickets: show or await one, and cancel its wait. */
@RestController
@RequestMapping(path = Api.V1 + "/semaphores/{name}/tickets/{ticket}", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Semaphores")
class SemaphoreTicketController {

    private final SemaphoreTickets tickets;

    SemaphoreTicketController(SemaphoreTickets tickets) {
        this.tickets = tickets;
    }

    @GetMapping
    @Operation(operationId = "getPermitTicket", summary = "Show or await a permit ticket", description = """
            Works on any node. Long-polls for up to `wait` while the ticket is pending. A 200 response means that \
            the grant has been claimed; a grant that no client polls for within the `claim` timeout passes to the \
            next waiters, and the ticket returns 409 `grant-unclaimed`. Polling does not keep the session alive: a \
            client that waits for longer than its session's ttl has to send keepalives.""")
    ResponseEntity<AcquisitionView> get(
            @PathVariable String name,
            @Parameter(description = "The ticket", example = "33") @PathVariable String ticket,
            @Parameter(description = TicketDocs.WAIT, example = "1s") @RequestParam(defaultValue = "0s") String wait) {
        var semaphore = SemaphoreController.semaphore(name);
        return tickets.poll(
                RequestInput.ticket(ticket),
                found -> found.semaphore().equals(semaphore),
                PollTimeout.parse("wait", wait));
    }

    @DeleteMapping
    @Operation(operationId = "cancelPermitTicket", summary = "Cancel a wait for permits", description = """
            If the ticket was granted in the meantime, its permits are released, and the response says so.""")
    CancelledView cancel(
            @PathVariable String name,
            @Parameter(description = "The ticket", example = "33") @PathVariable String ticket,
            @Parameter(description = "The waiting session", example = "c4a1d2e3f4051627384950a1b2c3d4e5") @RequestParam
                    String session,
            CoordinationMutation mutation) {
        var semaphore = SemaphoreController.semaphore(name);
        var command = new Cancel(RequestInput.ticket(ticket), RequestInput.session(session));
        tickets.requireResource(command.ticket(), found -> found.semaphore().equals(semaphore));
        return switch (mutation.submit(command, SemaphoreResult.class)) {
            case Cancelled(boolean released) -> new CancelledView(ticket, released ? "RELEASED" : "CANCELLED");
            case Refused(var reason) -> throw mutation.refuse(WaitProblems.notCancelled(reason == Reason.NOT_OWNER));
            case SemaphoreResult other -> throw Results.unexpected(other);
        };
    }
}

package io.holdfast.lock.web;

import io.holdfast.lock.LockResult;
import io.holdfast.lock.LockResult.Extended;
import io.holdfast.lock.LockResult.Refused;
import io.holdfast.lock.LockResult.Released;
import io.holdfast.lock.web.AcquisitionResponses.AcquisitionView;
import io.holdfast.lock.web.AcquisitionResponses.HeldAllView;
import io.holdfast.lock.web.AcquisitionResponses.WaitingView;
import io.holdfast.lock.web.LockRequests.AcquireAllRequest;
import io.holdfast.lock.web.LockRequests.HoldsRequest;
import io.holdfast.lock.web.MultiLockResponses.ExtendedAllView;
import io.holdfast.lock.web.MultiLockResponses.ReleasedAllView;
import io.holdfast.web.Api;
import io.holdfast.web.RandomIds;
import io.holdfast.web.Results;
import io.holdfast.web.openapi.ResponseSchema;
import io.holdfast.web.openapi.TicketDocs;
import io.holdfast.web.routing.CoordinationMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Endpoints that acquire, release or extend several locks, all or none. */
@RestController
@RequestMapping(path = Api.V1 + "/locks", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Locks")
class MultiLockController {

    private final RandomIds randomIds;
    private final LockAcquisition acquisition;
    private final LockProblems problems;

    MultiLockController(RandomIds randomIds, LockAcquisition acquisition, LockProblems problems) {
        this.randomIds = randomIds;
        this.acquisition = acquisition;
        this.problems = problems;
    }

    @PostMapping(path = "/acquire-all", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "acquireLocks", summary = "Acquire several locks, all or none", description = """
            All locks are granted in one step, so that two requests for the same locks cannot end up with half of \
            them each. While the request waits it holds none of them: one ticket waits in the queues of all the \
            locks, and is granted when all are available. Later requests that conflict wait behind it; with \
            `strategy` set to `skip`, they may overtake it, so that it keeps no lock idle, but may starve. The \
            response includes a token for each lock; a lock that is already held in shared mode keeps the token of \
            its current holders.""")
    @ResponseSchema(
            name = "LocksAcquisition",
            value = {HeldAllView.class, WaitingView.class})
    ResponseEntity<AcquisitionView> acquire(
            @Parameter(description = TicketDocs.POLL, example = "1s") @RequestParam(required = false) @Nullable
                    String poll,
            @RequestBody AcquireAllRequest body,
            CoordinationMutation mutation) {
        var parsed = body.parse(randomIds);
        mutation.admit(
                "lock",
                parsed.command().wants().stream()
                        .map(lockRequest -> lockRequest.lock().value()));
        var first = parsed.command().wants().getFirst().lock();
        return acquisition.execute(mutation, parsed, first, mutation.grantWait(poll));
    }

    @PostMapping(path = "/release-all", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "releaseLocks", summary = "Release several locks, all or none", description = """
            All locks are released in one step. If one of them is not held under its token, none is released, and \
            the response names it.""")
    ReleasedAllView release(@RequestBody HoldsRequest body, CoordinationMutation mutation) {
        var command = body.release();
        mutation.admit(
                "lock",
                command.holdRefs().stream().map(holdRef -> holdRef.lock().value()));
        var first = command.holdRefs().getFirst().lock();
        return switch (mutation.submit(command, LockResult.class)) {
            case Released(int holdCount) -> ReleasedAllView.of(holdCount);
            case Refused(var reason, var lock) ->
                throw mutation.refuse(problems.refused(lock == null ? first : lock, reason));
            case LockResult other -> throw Results.unexpected(other);
        };
    }

    @PostMapping(path = "/extend-all", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(
            operationId = "extendLocks",
            summary = "Extend the leases of several holds, all or none",
            description = """
            The new lease is measured from now; an existing lease is never shortened.""")
    ExtendedAllView extend(@RequestBody HoldsRequest body, CoordinationMutation mutation) {
        var command = body.extend();
        mutation.admit(
                "lock",
                command.holdRefs().stream().map(holdRef -> holdRef.lock().value()));
        var first = command.holdRefs().getFirst().lock();
        return switch (mutation.submit(command, LockResult.class)) {
            case Extended(long leaseMillis) -> new ExtendedAllView("HELD", leaseMillis);
            case Refused(var reason, var lock) ->
                throw mutation.refuse(problems.refused(lock == null ? first : lock, reason));
            case LockResult other -> throw Results.unexpected(other);
        };
    }
}

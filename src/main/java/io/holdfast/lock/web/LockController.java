package io.holdfast.lock.web;

import static io.holdfast.lock.LockPrimitive.LOCKS;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.lock.LockName;
import io.holdfast.lock.LockResult;
import io.holdfast.lock.LockResult.Extended;
import io.holdfast.lock.LockResult.Refused;
import io.holdfast.lock.LockResult.Released;
import io.holdfast.lock.web.AcquisitionResponses.AcquisitionView;
import io.holdfast.lock.web.AcquisitionResponses.HeldView;
import io.holdfast.lock.web.AcquisitionResponses.WaitingView;
import io.holdfast.lock.web.LockRequests.ConvertRequest;
import io.holdfast.lock.web.LockRequests.ExtendLockRequest;
import io.holdfast.lock.web.LockRequests.ListRequest;
import io.holdfast.lock.web.LockRequests.ReleaseLockRequest;
import io.holdfast.lock.web.LockResponses.ExtendedView;
import io.holdfast.lock.web.LockResponses.FenceView;
import io.holdfast.lock.web.LockResponses.PageView;
import io.holdfast.lock.web.LockResponses.ReleasedView;
import io.holdfast.lock.web.LockResponses.StateView;
import io.holdfast.web.Api;
import io.holdfast.web.Page;
import io.holdfast.web.RandomIds;
import io.holdfast.web.RequestInput;
import io.holdfast.web.Results;
import io.holdfast.web.SessionRequest;
import io.holdfast.web.openapi.ResponseSchema;
import io.holdfast.web.openapi.TicketDocs;
import io.holdfast.web.routing.CoordinationMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.tags.Tag;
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

/** Endpoints of a single lock: acquire, convert, release, extend, show, and check a fencing token. */
@RestController
@RequestMapping(path = Api.V1 + "/locks", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Locks")
class LockController {

    private final CoordinationGroup coordinationGroup;
    private final RandomIds randomIds;
    private final LockAcquisition acquisition;
    private final LockProblems problems;

    LockController(
            CoordinationGroup coordinationGroup,
            RandomIds randomIds,
            LockAcquisition acquisition,
            LockProblems problems) {
        this.coordinationGroup = coordinationGroup;
        this.randomIds = randomIds;
        this.acquisition = acquisition;
        this.problems = problems;
    }

    @PostMapping(path = "/{name}/acquire", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "acquireLock", summary = "Acquire a lock", description = """
            Returns 200 with a fencing token if the lock is granted. If it is held, the response is 409 at once, \
            unless `wait` specifies how long to wait in its queue: then the request is held until its wait ends. With \
            `poll`, it returns 202 with a ticket after that time. A request that would cause a deadlock, because \
            the holders in turn wait for this owner, gets 409 `deadlock` with the whole cycle. With `strategy` set \
            to `skip`, later requests may overtake it, as readers overtake a writer. Without `session`, an implicit \
            session is opened for `owner`; it ends automatically when it holds nothing and waits for nothing.""")
    @ResponseSchema(
            name = "LockAcquisition",
            value = {HeldView.class, WaitingView.class})
    ResponseEntity<AcquisitionView> acquire(
            @Parameter(description = "Any text of 1 to 255 bytes, percent-encoded", example = "demo") @PathVariable
                    String name,
            @Parameter(description = TicketDocs.POLL, example = "1s") @RequestParam(required = false) @Nullable
                    String poll,
            @RequestBody AcquireLockRequest body,
            CoordinationMutation mutation) {
        return acquisition.execute(mutation, body.parse(lock(name), randomIds), lock(name), mutation.grantWait(poll));
    }

    @PostMapping(path = "/{name}/convert", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "convertLock", summary = "Convert a hold to another mode", description = """
            A hold is converted to a weaker mode at once, and to a stronger one when no other holder conflicts, ahead \
            of all others that wait for the lock. Until then, and if the conversion fails, the hold stays as it was. A \
            conversion to or from exclusive returns a new token.""")
    @ResponseSchema(
            name = "LockAcquisition",
            value = {HeldView.class, WaitingView.class})
    ResponseEntity<AcquisitionView> convert(
            @PathVariable String name,
            @Parameter(description = TicketDocs.POLL, example = "1s") @RequestParam(required = false) @Nullable
                    String poll,
            @RequestBody ConvertRequest body,
            CoordinationMutation mutation) {
        return acquisition.execute(
                mutation, new SessionRequest<>(null, body.parse(lock(name)), 0), lock(name), mutation.grantWait(poll));
    }

    @PostMapping(path = "/{name}/release", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "releaseLock", summary = "Release a lock", description = """
            The token must be the one returned with the grant, so that a late release cannot end the hold of another \
            owner: if the lock was lost in the meantime, the response is 409 `lock-lost` and names the current \
            holder. An owner that acquired the lock several times releases it as many times, or once with `all`.""")
    ReleasedView release(
            @PathVariable String name, @RequestBody ReleaseLockRequest body, CoordinationMutation mutation) {
        var command = body.parse(lock(name));
        return switch (mutation.submit(command, LockResult.class)) {
            case Released(int holdCount) -> ReleasedView.of(name, holdCount);
            case Refused refused -> throw mutation.refuse(problems.refused(lock(name), refused.reason()));
            case LockResult other -> throw Results.unexpected(other);
        };
    }

    @PostMapping(path = "/{name}/extend", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "extendLock", summary = "Extend the lease of a hold", description = """
            The new lease is measured from now; an existing lease is never shortened. A hold without a lease gets \
            one.""")
    ExtendedView extend(@PathVariable String name, @RequestBody ExtendLockRequest body, CoordinationMutation mutation) {
        var command = body.parse(lock(name));
        return switch (mutation.submit(command, LockResult.class)) {
            case Extended(long leaseMillis) -> new ExtendedView(name, "HELD", leaseMillis);
            case Refused refused -> throw mutation.refuse(problems.refused(lock(name), refused.reason()));
            case LockResult other -> throw Results.unexpected(other);
        };
    }

    @GetMapping("/{name}")
    @Operation(operationId = "getLock", summary = "Show the holders and waiters of a lock", description = """
            Linearizable on every node: the response reflects every change acknowledged before the request. A lock \
            without holders is FREE; locks need not be created.""")
    StateView get(
            @PathVariable String name,
            @Parameter(description = "How many holders and waiters to list: 1 to 10,000, by default 100")
                    @RequestParam(required = false)
                    @Nullable
                    Integer limit) {
        var lock = lock(name);
        int listed = RequestInput.ownerLimit(limit);
        return coordinationGroup.read(
                LOCKS, (locks, now) -> StateView.whole(locks.queries().inspect(lock, listed), now));
    }

    @GetMapping("/{name}/fence")
    @Operation(operationId = "verifyToken", summary = "Check whether a fencing token is current", description = """
            For a resource that acts on behalf of a holder and cannot compare tokens itself. Linearizable on every \
            node. Without `token` the response includes the current token, if the lock is held.""")
    FenceView fence(
            @PathVariable String name,
            @Parameter(description = "The token that a holder presented", example = "17")
                    @RequestParam(required = false)
                    @Nullable
                    String token) {
        var lock = lock(name);
        var shown = token == null ? null : RequestInput.token(token);
        return coordinationGroup.read(
                LOCKS, (locks, now) -> FenceView.of(locks.queries().inspect(lock), shown, now));
    }

    @GetMapping
    @Operation(operationId = "listLocks", summary = "List locks", description = """
            Ordered by name and paginated: pass the `cursor` of one page to get the next. A page may have fewer than \
            `limit` locks, even none, and still have a cursor.""")
    PageView list(@ParameterObject ListRequest query) {
        var filter = query.filter();
        long heldMillis = query.heldMillis();
        var after = query.after();
        int rows = query.rows();
        return coordinationGroup.read(LOCKS, (locks, now) -> {
            var page = locks.queries()
                    .list(heldMillis < 0 ? filter : filter.heldSinceBefore(now - heldMillis), after, rows);
            return new PageView(
                    page.locks().stream().map(view -> StateView.row(view, now)).toList(),
                    Page.cursorAfter(page.last()));
        });
    }

    private static LockName lock(String name) {
        return RequestInput.name(LockName::new, name);
    }
}

package io.holdfast.semaphore.web;

import static io.holdfast.semaphore.SemaphorePrimitive.SEMAPHORES;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.core.Command;
import io.holdfast.core.TicketId;
import io.holdfast.semaphore.SemaphoreCommand;
import io.holdfast.semaphore.SemaphoreCommand.Claim;
import io.holdfast.semaphore.SemaphoreCommand.Delete;
import io.holdfast.semaphore.SemaphoreCommand.DeleteOwn;
import io.holdfast.semaphore.SemaphoreCommand.Drain;
import io.holdfast.semaphore.SemaphoreCommand.Release;
import io.holdfast.semaphore.SemaphoreCommand.Undrain;
import io.holdfast.semaphore.SemaphoreName;
import io.holdfast.semaphore.SemaphoreResult;
import io.holdfast.semaphore.SemaphoreResult.Busy;
import io.holdfast.semaphore.SemaphoreResult.Claimed;
import io.holdfast.semaphore.SemaphoreResult.Defined;
import io.holdfast.semaphore.SemaphoreResult.Deleted;
import io.holdfast.semaphore.SemaphoreResult.Drained;
import io.holdfast.semaphore.SemaphoreResult.Exhausted;
import io.holdfast.semaphore.SemaphoreResult.Extended;
import io.holdfast.semaphore.SemaphoreResult.Granted;
import io.holdfast.semaphore.SemaphoreResult.Reason;
import io.holdfast.semaphore.SemaphoreResult.Refused;
import io.holdfast.semaphore.SemaphoreResult.Released;
import io.holdfast.semaphore.SemaphoreResult.Undrained;
import io.holdfast.semaphore.SemaphoreResult.Waiting;
import io.holdfast.semaphore.web.SemaphoreRequests.AcquirePermitsRequest;
import io.holdfast.semaphore.web.SemaphoreRequests.DefineSemaphoreRequest;
import io.holdfast.semaphore.web.SemaphoreRequests.ExtendPermitsRequest;
import io.holdfast.semaphore.web.SemaphoreRequests.ReleasePermitsRequest;
import io.holdfast.semaphore.web.SemaphoreResponses.AcquisitionView;
import io.holdfast.semaphore.web.SemaphoreResponses.DefinedView;
import io.holdfast.semaphore.web.SemaphoreResponses.ExtendedView;
import io.holdfast.semaphore.web.SemaphoreResponses.HeldView;
import io.holdfast.semaphore.web.SemaphoreResponses.PageView;
import io.holdfast.semaphore.web.SemaphoreResponses.ReleasedView;
import io.holdfast.semaphore.web.SemaphoreResponses.StateView;
import io.holdfast.semaphore.web.SemaphoreResponses.SwitchedView;
import io.holdfast.web.Api;
import io.holdfast.web.CatalogQuotas;
import io.holdfast.web.ListQuery;
import io.holdfast.web.Page;
import io.holdfast.web.Precondition;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RandomIds;
import io.holdfast.web.RequestInput;
import io.holdfast.web.ResourcePath;
import io.holdfast.web.Results;
import io.holdfast.web.openapi.TicketDocs;
import io.holdfast.web.routing.CoordinationMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;
import org.springdoc.core.annotations.ParameterObject;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Endpoints of semaphores and their permits. */
@RestController
@RequestMapping(path = Api.V1 + "/semaphores", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Semaphores")
class SemaphoreController {

    private final CoordinationGroup coordinationGroup;
    private final RandomIds randomIds;
    private final SemaphoreTickets tickets;
    private final SemaphoreProblems problems;
    private final CatalogQuotas quotas;

    SemaphoreController(
            CoordinationGroup coordinationGroup,
            RandomIds randomIds,
            SemaphoreTickets tickets,
            SemaphoreProblems problems,
            CatalogQuotas quotas) {
        this.coordinationGroup = coordinationGroup;
        this.randomIds = randomIds;
        this.tickets = tickets;
        this.problems = problems;
        this.quotas = quotas;
    }

    @PutMapping(path = "/{name}", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "defineSemaphore", summary = "Create or resize a semaphore", description = """
            The size is stored on the server, so that all clients agree on it. Shrinking a semaphore does not revoke \
            permits: no new ones are granted until enough have been released. Waiting requests that exceed the new \
            size fail. A drained semaphore grants permits again.""")
    ResponseEntity<DefinedView> define(
            @Parameter(description = "Any text of 1 to 255 bytes, percent-encoded", example = "db") @PathVariable
                    String name,
            @Parameter(description = "* if the semaphore must not exist")
                    @RequestHeader(name = HttpHeaders.IF_NONE_MATCH, required = false)
                    @Nullable
                    String ifNoneMatch,
            @RequestBody DefineSemaphoreRequest body,
            CoordinationMutation mutation) {
        var asked = body.parse(semaphore(name));
        boolean onlyIfAbsent = Precondition.of(null, ifNoneMatch) == Command.NO_VERSION;
        if (onlyIfAbsent) {
            mutation.addToFingerprint(HttpHeaders.IF_NONE_MATCH);
        }
        var command =
                new SemaphoreCommand.Define(asked.semaphore(), asked.permits(), onlyIfAbsent, quotas.forSemaphores());
        return switch (mutation.submit(command, SemaphoreResult.class)) {
            case Defined(int permits, int before)
            when before == 0 ->
                ResponseEntity.created(ResourcePath.of("semaphores", name)).body(new DefinedView(name, permits, null));
            case Defined(int permits, int before) -> ResponseEntity.ok(new DefinedView(name, permits, before));
            case Refused(var reason) -> throw mutation.refuse(problems.refused(command.semaphore(), reason));
            case SemaphoreResult other -> throw Results.unexpected(other);
        };
    }

    @PostMapping(path = "/{name}/acquire", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "acquirePermits", summary = "Acquire permits", description = """
            Returns 200 with a fencing token if all the permits are granted. If there are too few, or others wait \
            for them, the response is 409 at once, unless `wait` specifies how long to wait in the queue: then the \
            request is held until its wait ends. With `poll`, it returns 202 with a ticket after that time. \
            The queue is first in, first out: a \
            small request does not overtake an earlier large one. Each grant is a hold of its own; an owner that \
            asks again gets further permits. A grant after a wait passes to the next waiters unless a client polls \
            for it within the `claim` timeout. Without `session`, an implicit session is opened for `owner`; it ends \
            automatically when it holds nothing and waits for nothing.""")
    ResponseEntity<AcquisitionView> acquire(
            @PathVariable String name,
            @Parameter(description = TicketDocs.POLL, example = "1s") @RequestParam(required = false) @Nullable
                    String poll,
            @RequestBody AcquirePermitsRequest body,
            CoordinationMutation mutation) {
        var semaphore = semaphore(name);
        var parsed = body.parse(semaphore, randomIds).atLevel(mutation.featureLevel());
        var wait = mutation.grantWait(poll);
        var command = parsed.command();
        var claimed = parsed.implicitSession() != null
                ? null
                : tickets.claimAgain(
                        mutation,
                        command.session(),
                        (semaphores, _) -> semaphores.queries().unclaimed(command),
                        SemaphoreResult.class);
        var result =
                claimed == null ? mutation.submit(parsed.implicitSession(), command, SemaphoreResult.class) : claimed;
        return switch (result) {
            case Granted granted -> ResponseEntity.ok(HeldView.of(granted, parsed.ttlMillis()));
            case Claimed(var token) -> ResponseEntity.ok(HeldView.of(command, token));
            case Waiting(var ticket) -> {
                var seen = tickets.awaitGrant(ticket, parsed.implicitSession(), wait);
                yield tickets.answer(seen, parsed.ttlMillis(), mutation::refuse);
            }
            case Exhausted _ ->
                throw mutation.refuse(problems.exhausted(semaphore, command.permits(), command.owner()));
            case Busy(var ticket) -> throw mutation.refuse(SemaphoreProblems.busy(command.owner(), ticket.toString()));
            case Refused(var reason) -> throw mutation.refuse(problems.refused(semaphore, reason));
            case SemaphoreResult other -> throw Results.unexpected(other);
        };
    }

    @PostMapping(path = "/{name}/release", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "releasePermits", summary = "Release permits", description = """
            Releases all permits of the grant, or as many as `permits` says. The token must be the one returned with \
            the grant, so that a late release cannot end a newer hold: if the permits were lost in the meantime, the \
            response is 409 `permits-lost`.""")
    ReleasedView release(
            @PathVariable String name, @RequestBody ReleasePermitsRequest body, CoordinationMutation mutation) {
        var command = body.parse(semaphore(name));
        boolean tooMany = body.permits() != null && isMoreThanHeld(command);
        return switch (mutation.submit(tooMany ? refusal(command) : command, SemaphoreResult.class)) {
            case Released(int left) -> {
                if (left > 0) {
                    tickets.claimRest(command);
                }
                yield ReleasedView.of(name, left);
            }
            case Refused(var reason)
            when reason == Reason.UNKNOWN_TICKET ->
                throw mutation.refuse(problems.tooManyReleased(command.semaphore(), command.permits()));
            case Refused(var reason) -> throw mutation.refuse(problems.refused(command.semaphore(), reason));
            case SemaphoreResult other -> throw Results.unexpected(other);
        };
    }

    private boolean isMoreThanHeld(Release command) {
        var holder = tickets.holder(command);
        return holder != null && command.permits() > holder.permits();
    }

    /**
     * A command to submit in place of a release of more permits than are held. The state machine would release all
     * held permits, and cannot be changed, because it replays old log entries. This command changes nothing and is
     * refused, and its result is stored under the idempotency key of the request, so that a retry gets the original
     * response.
     */
    private static SemaphoreCommand refusal(Release command) {
        return new Claim(new TicketId(0), command.session());
    }

    @PostMapping(path = "/{name}/extend", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "extendPermits", summary = "Extend the lease of a hold", description = """
            The new lease is measured from now; an existing lease is never shortened. A hold without a lease gets \
            one.""")
    ExtendedView extend(
            @PathVariable String name, @RequestBody ExtendPermitsRequest body, CoordinationMutation mutation) {
        var command = body.parse(semaphore(name));
        return switch (mutation.submit(command, SemaphoreResult.class)) {
            case Extended(long leaseMillis) -> new ExtendedView(name, "HELD", leaseMillis);
            case Refused(var reason) -> throw mutation.refuse(problems.refused(command.semaphore(), reason));
            case SemaphoreResult other -> throw Results.unexpected(other);
        };
    }

    @PostMapping("/{name}/drain")
    @Operation(operationId = "drainSemaphore", summary = "Stop granting permits", description = """
            Holders keep their permits until they release or lose them; waiters keep their places, and new requests \
            may join the queue. When `held` has reached 0, nobody uses what the semaphore protects. It grants permits \
            again when it is undrained or resized.""")
    SwitchedView drain(@PathVariable String name, CoordinationMutation mutation) {
        var semaphore = semaphore(name);
        return switched(semaphore, new Drain(semaphore), mutation);
    }

    @PostMapping("/{name}/undrain")
    @Operation(operationId = "undrainSemaphore", summary = "Grant permits again", description = """
            The free permits are granted to the waiters, in their order. If the semaphore is not drained, nothing \
            changes.""")
    SwitchedView undrain(@PathVariable String name, CoordinationMutation mutation) {
        var semaphore = semaphore(name);
        return switched(semaphore, new Undrain(semaphore), mutation);
    }

    @DeleteMapping("/{name}")
    @Operation(operationId = "deleteSemaphore", summary = "Delete a semaphore", description = """
            Refused while the semaphore has holders or waiters. A writer can delete only the semaphores that its \
            principal has created.""")
    SwitchedView delete(@PathVariable String name, CoordinationMutation mutation) {
        var semaphore = semaphore(name);
        var creator = CatalogQuotas.creatorToDelete("semaphore", name);
        var command = creator == null ? new Delete(semaphore) : new DeleteOwn(semaphore, creator);
        return switched(semaphore, command, mutation);
    }

    private SwitchedView switched(SemaphoreName semaphore, SemaphoreCommand command, CoordinationMutation mutation) {
        var name = semaphore.value();
        return switch (mutation.submit(command, SemaphoreResult.class)) {
            case Drained(int held) -> new SwitchedView(name, "DRAINED", held);
            case Undrained _ -> new SwitchedView(name, "OPEN", null);
            case Deleted _ -> new SwitchedView(name, "DELETED", null);
            case Refused(var reason) -> throw mutation.refuse(problems.refused(semaphore, reason));
            case SemaphoreResult other -> throw Results.unexpected(other);
        };
    }

    @GetMapping("/{name}")
    @Operation(operationId = "getSemaphore", summary = "Show the holders and waiters of a semaphore", description = """
            Linearizable on every node: the response reflects every change acknowledged before the request.""")
    StateView get(
            @PathVariable String name,
            @Parameter(description = "How many holders and waiters to list: 1 to 10,000, by default 100")
                    @RequestParam(required = false)
                    @Nullable
                    Integer limit) {
        var semaphore = semaphore(name);
        int listed = RequestInput.ownerLimit(limit);
        var view = coordinationGroup.read(SEMAPHORES, (semaphores, now) -> {
            var found = semaphores.queries().inspect(semaphore, listed);
            return found == null ? null : StateView.whole(found, now);
        });
        if (view == null) {
            throw new ProblemException(SemaphoreProblems.unknown(semaphore));
        }
        return view;
    }

    @GetMapping
    @Operation(operationId = "listSemaphores", summary = "List semaphores", description = """
            Ordered by name and paginated: pass the `cursor` of one page to get the next.""")
    PageView list(@ParameterObject ListQuery query) {
        var prefix = query.start();
        var after = query.after(SemaphoreName::new);
        int rows = query.rows();
        var page = coordinationGroup.read(
                SEMAPHORES, (semaphores, _) -> semaphores.queries().list(prefix, after, rows));
        return new PageView(
                page.stream().map(StateView::row).toList(),
                Page.cursorAfter(page.size() < rows ? null : page.getLast().semaphore()));
    }

    static SemaphoreName semaphore(String name) {
        return RequestInput.name(SemaphoreName::new, name);
    }
}

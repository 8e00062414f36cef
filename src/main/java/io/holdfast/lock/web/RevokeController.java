package io.holdfast.lock.web;

import static io.holdfast.lock.LockPrimitive.LOCKS;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.lock.LockName;
import io.holdfast.lock.LockResult;
import io.holdfast.lock.LockResult.ForceReleased;
import io.holdfast.lock.LockResult.Refused;
import io.holdfast.lock.LockResult.RevokeRequested;
import io.holdfast.lock.web.DeadlockResponses.ForcedReleasesView;
import io.holdfast.lock.web.DeadlockResponses.ForcedView;
import io.holdfast.lock.web.LockRequests.ForceReleaseRequest;
import io.holdfast.lock.web.LockRequests.RevokeRequest;
import io.holdfast.lock.web.LockResponses.RevokedView;
import io.holdfast.web.Api;
import io.holdfast.web.RequestInput;
import io.holdfast.web.Results;
import io.holdfast.web.routing.CoordinationMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.tags.Tag;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Endpoints that ask holders to release a lock, or release it by force. */
@RestController
@RequestMapping(path = Api.V1, produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Locks")
class RevokeController {

    private final CoordinationGroup coordinationGroup;
    private final LockProblems problems;

    RevokeController(CoordinationGroup coordinationGroup, LockProblems problems) {
        this.coordinationGroup = coordinationGroup;
        this.problems = problems;
    }

    @PostMapping(path = "/locks/{name}/revoke-request", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "requestRevoke", summary = "Ask the holders to release a lock", description = """
            The holders see the request in the state of the lock, and as an event. With `force`, the remaining holds \
            are force-released when the `grace` period ends.""")
    RevokedView requestRevoke(
            @PathVariable String name, @RequestBody RevokeRequest body, CoordinationMutation mutation) {
        var lock = lock(name);
        return switch (mutation.submit(body.parse(lock), LockResult.class)) {
            case RevokeRequested(int holders) -> new RevokedView(name, "REVOKE_REQUESTED", holders);
            case Refused refused -> throw mutation.refuse(problems.refused(lock, refused.reason()));
            case LockResult other -> throw Results.unexpected(other);
        };
    }

    @PostMapping(path = "/locks/{name}/force-release", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "forceRelease", summary = "Release a lock by force", description = """
            For operators: the holders cannot object and may not notice immediately. Resources that check fencing \
            tokens remain safe, because the next holder has a greater token; for other resources, keep the lock \
            unavailable for a while with `lockDelay`. Each forced release is recorded with its reason.""")
    RevokedView forceRelease(
            @PathVariable String name, @RequestBody ForceReleaseRequest body, CoordinationMutation mutation) {
        var lock = lock(name);
        return switch (mutation.submit(body.parse(lock), LockResult.class)) {
            case ForceReleased(int holders) -> new RevokedView(name, "FORCE_RELEASED", holders);
            case Refused refused -> throw mutation.refuse(problems.refused(lock, refused.reason()));
            case LockResult other -> throw Results.unexpected(other);
        };
    }

    @GetMapping("/force-releases")
    @Operation(operationId = "listForceReleases", summary = "List forced releases", description = """
            The latest 100, newest first, whether requested directly or after the grace period of a request to \
            revoke.""")
    ForcedReleasesView forcedReleases() {
        return coordinationGroup.read(
                LOCKS,
                (locks, now) -> new ForcedReleasesView(locks.queries().forcedReleases().stream()
                        .map(release -> ForcedView.of(release, now))
                        .toList()));
    }

    private static LockName lock(String name) {
        return RequestInput.name(LockName::new, name);
    }
}

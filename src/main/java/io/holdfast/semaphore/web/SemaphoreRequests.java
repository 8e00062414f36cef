package io.holdfast.semaphore.web;

import static io.swagger.v3.oas.annotations.media.Schema.RequiredMode.REQUIRED;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.holdfast.core.Owner;
import io.holdfast.semaphore.SemaphoreCommand.Acquire;
import io.holdfast.semaphore.SemaphoreCommand.Define;
import io.holdfast.semaphore.SemaphoreCommand.Extend;
import io.holdfast.semaphore.SemaphoreCommand.Release;
import io.holdfast.semaphore.SemaphoreLimits;
import io.holdfast.semaphore.SemaphoreName;
import io.holdfast.web.Durations;
import io.holdfast.web.RandomIds;
import io.holdfast.web.RequestInput;
import io.holdfast.web.SessionRequest;
import io.holdfast.web.openapi.TicketDocs;
import io.swagger.v3.oas.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** Bodies of requests to semaphores. */
final class SemaphoreRequests {

    private SemaphoreRequests() {}

    /** The body of a request to create or resize a semaphore. */
    @Schema(name = "DefineRequest")
    record DefineSemaphoreRequest(
            @Schema(description = "The size of the semaphore: 1 to 1,000,000 permits", requiredMode = REQUIRED)
            @Nullable
            Integer permits) {

        Define parse(SemaphoreName semaphore) {
            int size = RequestInput.required("permits", permits);
            return RequestInput.valid(() -> new Define(semaphore, size));
        }
    }

    /** The body of a request to acquire permits. */
    @Schema(name = "AcquirePermitsRequest")
    record AcquirePermitsRequest(
            @Schema(description = "The session that will hold the permits; without one, an implicit session is opened")
            @Nullable
            String session,

            @Schema(description = "The owner's name within the session; an owner waits with one ticket at a time")
            @Nullable
            String owner,

            @Schema(description = TicketDocs.SESSION_TTL) @Nullable
            String ttl,

            @Schema(description = "Number of permits, granted all or none; by default 1") @Nullable
            Integer permits,

            @Schema(description = "How long to wait in the queue if there are too few: 0s (the default) to 10m")
            @JsonProperty("wait")
            @Nullable
            String waitTime,

            @Schema(
                    description =
                            "Maximum duration of the hold, even if the session stays alive: up to 1d, by default without limit. It "
                                    + "starts when the grant is claimed")
            @Nullable
            String lease,

            @Schema(
                    description =
                            "Time limit for claiming a queued request's grant before it passes to the next waiters: "
                                    + "1s to 60s, by default 5s")
            @Nullable
            String claim) {

        private static final long CLAIM_MILLIS_DEFAULT = 5_000;

        SessionRequest<Acquire> parse(SemaphoreName semaphore, RandomIds randomIds) {
            var parsed = SessionRequest.parse(session, "owner", owner, ttl, randomIds, holder -> {
                long waitMillis = Durations.millis("wait", waitTime, 0);
                long leaseMillis = Durations.millis("lease", lease, 0);
                long claimMillis = Durations.millis("claim", claim, CLAIM_MILLIS_DEFAULT);
                return new Acquire(
                        semaphore,
                        new Owner(holder, owner == null ? "" : owner),
                        permits == null ? 1 : permits,
                        waitMillis,
                        leaseMillis,
                        claimMillis);
            });
            return parsed.withLease(parsed.command().leaseMillis());
        }
    }

    /** The body of a request to release permits. */
    @Schema(name = "ReleasePermitsRequest")
    record ReleasePermitsRequest(
            @Schema(description = "The session that holds the permits", requiredMode = REQUIRED) @Nullable
            String session,

            @Schema(description = "The token returned with the grant", requiredMode = REQUIRED) @Nullable
            String token,

            @Schema(description = "The name of the owner; needed if several owners of the session have this token")
            @Nullable
            String owner,

            @Schema(description = "How many permits; by default all") @Nullable
            Integer permits) {

        Release parse(SemaphoreName semaphore) {
            var holder = RequestInput.session(session);
            var grant = RequestInput.token(token);
            int count = permits == null ? SemaphoreLimits.PERMITS_MAX : permits;
            return RequestInput.valid(() -> new Release(semaphore, holder, owner, grant, count));
        }
    }

    /** The body of a request to extend the lease of a hold. */
    @Schema(name = "ExtendPermitsRequest")
    record ExtendPermitsRequest(
            @Schema(description = "The session that holds the permits", requiredMode = REQUIRED) @Nullable
            String session,

            @Schema(description = "The token returned with the grant", requiredMode = REQUIRED) @Nullable
            String token,

            @Schema(description = "The name of the owner; needed if several owners of the session have this token")
            @Nullable
            String owner,

            @Schema(description = "The new lease, measured from now: more than 0s, up to 1d", requiredMode = REQUIRED)
            @Nullable
            String lease) {

        Extend parse(SemaphoreName semaphore) {
            var holder = RequestInput.session(session);
            var grant = RequestInput.token(token);
            long leaseMillis = Durations.millis("lease", RequestInput.required("lease", lease));
            return RequestInput.valid(() -> new Extend(semaphore, holder, owner, grant, leaseMillis));
        }
    }
}

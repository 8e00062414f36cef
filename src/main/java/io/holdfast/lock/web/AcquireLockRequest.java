package io.holdfast.lock.web;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.holdfast.core.Owner;
import io.holdfast.lock.AcquireOptions;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.lock.LockRequest;
import io.holdfast.web.Durations;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RandomIds;
import io.holdfast.web.RequestInput;
import io.holdfast.web.SessionRequest;
import io.holdfast.web.openapi.TicketDocs;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The body of a request to acquire a lock. */
@Schema(name = "AcquireRequest")
record AcquireLockRequest(
        @Schema(description = "The session that will hold the lock; without one, an implicit session is opened")
        @Nullable
        String session,

        @Schema(description = "The owner's name within the session; two owners of one session exclude each other")
        @Nullable
        String owner,

        @Schema(description = TicketDocs.SESSION_TTL) @Nullable
        String ttl,

        @Schema(
                description =
                        "X (exclusive, the default), U (update: one holder, compatible with shared holders) or S (shared)")
        @Nullable
        LockMode mode,

        @Schema(description = "How long to wait in the queue if the lock is held: 0s (the default) to 10m")
        @JsonProperty("wait")
        @Nullable
        String waitTime,

        @Schema(
                description =
                        "Maximum duration of the hold, even if the session stays alive: up to 1d, by default without limit")
        @Nullable
        String lease,

        @Schema(
                description =
                        "How long after the grant the lock stays unavailable to others even if it is released, up to 1d")
        @Nullable
        String minHold,

        @Schema(
                description =
                        "How long the lock stays unavailable to others if the hold is lost rather than released, up to 60s;"
                                + " by default the lock-delay of the session")
        @Nullable
        String lockDelay,

        @Schema(
                description = "Time limit for claiming a queued request's grant before it passes to the next waiter:"
                        + " 1s to 60s, by default 5s")
        @Nullable
        String claim,

        @Schema(
                description =
                        "Whether later requests may overtake this one while it waits: reserve (the default: no) or"
                                + " skip (yes; it is granted when all its locks are free at once, and may starve)",
                allowableValues = {"reserve", "skip"})
        @Nullable
        String strategy,

        @Schema(description = "In a deadlock, the request with the lowest priority is aborted: -10 to 10, by default 0")
        @Nullable
        Integer deadlockPriority,

        @Schema(
                description = "The victim if this request causes a deadlock: youngest (the default) or self",
                allowableValues = {"youngest", "self"})
        @Nullable
        String victimPolicy,

        @Schema(
                description =
                        "What happens if this request is the deadlock victim: fail-wait (the default) or end-session",
                allowableValues = {"fail-wait", "end-session"})
        @Nullable
        String onDeadlock,

        @Schema(description = "A comment that others see with the hold or the wait, up to 255 characters") @Nullable
        String comment) {

    private static final long CLAIM_MILLIS_DEFAULT = 5_000;
    private static final long CLAIM_MILLIS_MIN = 1_000;

    SessionRequest<Acquire> parse(LockName lock, RandomIds randomIds) {
        return parse(List.of(new LockRequest(lock, mode == null ? LockMode.X : mode)), randomIds);
    }

    /** Parses the request for these locks, whose modes are known already. */
    SessionRequest<Acquire> parse(List<LockRequest> lockRequests, RandomIds randomIds) {
        var parsed = SessionRequest.parse(session, "owner", owner, ttl, randomIds, holder -> {
            var acquireOptions = acquireOptions(claimMillis());
            return new Acquire(lockRequests, new Owner(holder, owner == null ? "" : owner), acquireOptions);
        });
        return parsed.withLease(parsed.command().options().leaseMillis());
    }

    /** Parses a request whose grant needs no claim, because its session learns of it from its event feed. */
    Acquire parseWithoutClaim(LockName lock) {
        if (claim != null || ttl != null) {
            throw ProblemException.badRequest("a batch has neither claims nor implicit sessions; omit \""
                    + (claim != null ? "claim" : "ttl") + "\", or send the request to the lock's own path");
        }
        var holder = RequestInput.session(session);
        return RequestInput.valid(() -> new Acquire(
                List.of(new LockRequest(lock, mode == null ? LockMode.X : mode)),
                new Owner(holder, owner == null ? "" : owner),
                acquireOptions(0)));
    }

    private long claimMillis() {
        long claimMillis = Durations.millis("claim", claim, CLAIM_MILLIS_DEFAULT);
        if (claimMillis < CLAIM_MILLIS_MIN) {
            throw ProblemException.badRequest("\"claim\" must be between 1s and 60s");
        }
        return claimMillis;
    }

    private AcquireOptions acquireOptions(long claimMillis) {
        long waitMillis = Durations.millis("wait", waitTime, 0);
        long leaseMillis = Durations.millis("lease", lease, 0);
        long minHoldMillis = Durations.millis("minHold", minHold, 0);
        long delayMillis = Durations.millis("lockDelay", lockDelay, AcquireOptions.DELAY_OF_THE_SESSION);
        var lockStrategy = RequestInput.choice("strategy", strategy, AcquireOptions.Strategy.RESERVE);
        var victim = RequestInput.choice("victimPolicy", victimPolicy, AcquireOptions.VictimPolicy.YOUNGEST);
        var deadlockAction = RequestInput.choice("onDeadlock", onDeadlock, AcquireOptions.OnDeadlock.FAIL_WAIT);
        return RequestInput.valid(() -> new AcquireOptions(
                waitMillis,
                leaseMillis,
                minHoldMillis,
                delayMillis,
                claimMillis,
                lockStrategy,
                deadlockPriority == null ? 0 : deadlockPriority,
                victim,
                deadlockAction,
                comment == null ? "" : comment));
    }
}

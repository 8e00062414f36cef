package io.holdfast.lock.web;

import static io.swagger.v3.oas.annotations.media.Schema.RequiredMode.REQUIRED;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.holdfast.core.SessionId;
import io.holdfast.lock.AcquireOptions;
import io.holdfast.lock.HoldRef;
import io.holdfast.lock.LockCommand;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockCommand.Convert;
import io.holdfast.lock.LockCommand.Extend;
import io.holdfast.lock.LockCommand.ExtendMinHold;
import io.holdfast.lock.LockCommand.ForceRelease;
import io.holdfast.lock.LockCommand.Release;
import io.holdfast.lock.LockCommand.RequestRevoke;
import io.holdfast.lock.LockLimits;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.lock.LockQueries.Filter;
import io.holdfast.lock.LockRequest;
import io.holdfast.web.Durations;
import io.holdfast.web.Page;
import io.holdfast.web.RandomIds;
import io.holdfast.web.RequestInput;
import io.holdfast.web.SessionRequest;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Bodies and parameters of requests to locks, except for {@link AcquireLockRequest}. */
final class LockRequests {

    private LockRequests() {}

    /** The body of a request for several locks: the locks, and the same options as for one. */
    record AcquireAllRequest(
            @Schema(description = "1 to 64 locks, each named once", requiredMode = REQUIRED) @Nullable
            List<WantRequest> locks,

            @JsonUnwrapped AcquireLockRequest terms) {

        /** One of the requested locks. */
        @Schema(name = "Want")
        record WantRequest(
                @Schema(description = "The lock", requiredMode = REQUIRED) @Nullable
                String name,

                @Schema(description = "Its mode, if it differs from that of the request") @Nullable
                LockMode mode) {}

        SessionRequest<Acquire> parse(RandomIds randomIds) {
            var otherwise = terms.mode() == null ? LockMode.X : terms.mode();
            var lockRequests = RequestInput.elements("locks", locks).stream()
                    .map(want -> RequestInput.valid(() -> new LockRequest(
                            RequestInput.name(LockName::new, RequestInput.required("name", want.name())),
                            want.mode() == null ? otherwise : want.mode())))
                    .toList();
            return terms.parse(lockRequests, randomIds);
        }
    }

    /** The body of a request to convert a hold to another mode. */
    record ConvertRequest(
            @Schema(description = "The session that holds the lock", requiredMode = REQUIRED) @Nullable
            String session,

            @Schema(description = "The token returned with the grant", requiredMode = REQUIRED) @Nullable
            String token,

            @Schema(description = "The name of the owner; needed if several owners of the session hold the lock")
            @Nullable
            String owner,

            @Schema(description = "The new mode", requiredMode = REQUIRED) @Nullable
            LockMode to,

            @Schema(description = "How long to wait for other holders, ahead of the queue: 0s (the default) to 10m")
            @JsonProperty("wait")
            @Nullable
            String waitTime,

            @Schema(
                    description =
                            "In a deadlock, the request with the lowest priority is aborted: -10 to 10, by default 0")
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
            String onDeadlock) {

        Convert parse(LockName lock) {
            var holder = RequestInput.session(session);
            var holdRef = new HoldRef(lock, RequestInput.token(token));
            var mode = RequestInput.required("to", to);
            long waitMillis = Durations.millis("wait", waitTime, 0);
            var victim = RequestInput.choice("victimPolicy", victimPolicy, AcquireOptions.VictimPolicy.YOUNGEST);
            var deadlockAction = RequestInput.choice("onDeadlock", onDeadlock, AcquireOptions.OnDeadlock.FAIL_WAIT);
            int priority = deadlockPriority == null ? 0 : deadlockPriority;
            return RequestInput.valid(() -> new Convert(
                    holdRef,
                    holder,
                    owner,
                    mode,
                    AcquireOptions.ofConversion(waitMillis, priority, victim, deadlockAction)));
        }
    }

    /** The body of a request to release a lock. */
    @Schema(name = "ReleaseRequest")
    record ReleaseLockRequest(
            @Schema(description = "The session that holds the lock", requiredMode = REQUIRED) @Nullable
            String session,

            @Schema(description = "The token returned with the grant", requiredMode = REQUIRED) @Nullable
            String token,

            @Schema(description = "The name of the owner; needed if several owners of the session hold the lock")
            @Nullable
            String owner,

            @Schema(description = "Whether to release all reentrant acquisitions; by default only one") @Nullable
            Boolean all) {

        Release parse(LockName lock) {
            var holder = RequestInput.session(session);
            var grant = RequestInput.token(token);
            int count = Boolean.TRUE.equals(all) ? LockLimits.HOLD_COUNT_MAX : 1;
            return RequestInput.valid(() -> new Release(lock, holder, owner, grant, count));
        }
    }

    /** The body of a request to extend the lease of a hold. */
    @Schema(name = "ExtendRequest")
    record ExtendLockRequest(
            @Schema(description = "The session that holds the lock", requiredMode = REQUIRED) @Nullable
            String session,

            @Schema(description = "The token returned with the grant", requiredMode = REQUIRED) @Nullable
            String token,

            @Schema(description = "The name of the owner; needed if several owners of the session hold the lock")
            @Nullable
            String owner,

            @Schema(description = "The new lease, measured from now: more than 0s, up to 1d", requiredMode = REQUIRED)
            @Nullable
            String lease,

            @Schema(
                    description =
                            "Minimum time from now for which the lock stays unavailable, even if released earlier: "
                                    + "0s to 1d; by default, the minimum hold stays as it is",
                    example = "30s")
            @Nullable
            String minHold) {

        LockCommand parse(LockName lock) {
            var holder = RequestInput.session(session);
            var grant = RequestInput.token(token);
            long leaseMillis = Durations.millis("lease", RequestInput.required("lease", lease));
            long minHoldMillis = minHold == null ? 0 : Durations.millis("minHold", minHold);
            return RequestInput.valid(() -> {
                var extend = new Extend(lock, holder, owner, grant, leaseMillis);
                return minHoldMillis == 0 ? extend : new ExtendMinHold(extend, minHoldMillis);
            });
        }
    }

    /** The body of a request to release or extend several holds of a session. */
    @Schema(name = "GripsRequest")
    record HoldsRequest(
            @Schema(description = "The session that holds the locks", requiredMode = REQUIRED) @Nullable
            String session,

            @Schema(description = "1 to 64 locks with the token of each", requiredMode = REQUIRED) @Nullable
            List<HoldRequest> locks,

            @Schema(
                    description =
                            "The name of the owner; needed if several owners of the session hold one of the locks")
            @Nullable
            String owner,

            @Schema(description = "Whether to release all reentrant acquisitions; by default only one") @Nullable
            Boolean all,

            @Schema(description = "The new lease of the holds, measured from now: more than 0s, up to 1d") @Nullable
            String lease) {

        /** One of the holds. */
        @Schema(name = "Grip")
        record HoldRequest(
                @Schema(description = "The lock", requiredMode = REQUIRED) @Nullable
                String name,

                @Schema(description = "The token returned with the grant", requiredMode = REQUIRED) @Nullable
                String token) {}

        Release release() {
            int count = Boolean.TRUE.equals(all) ? LockLimits.HOLD_COUNT_MAX : 1;
            return RequestInput.valid(() -> new Release(holdRefs(), holder(), owner, count));
        }

        Extend extend() {
            long leaseMillis = Durations.millis("lease", RequestInput.required("lease", lease));
            return RequestInput.valid(() -> new Extend(holdRefs(), holder(), owner, leaseMillis));
        }

        private SessionId holder() {
            return RequestInput.session(session);
        }

        private List<HoldRef> holdRefs() {
            return RequestInput.elements("locks", locks).stream()
                    .map(hold -> new HoldRef(
                            RequestInput.name(LockName::new, RequestInput.required("name", hold.name())),
                            RequestInput.token(hold.token())))
                    .toList();
        }
    }

    /** The body of a request that asks the holders of a lock to release it. */
    record RevokeRequest(
            @Schema(description = "The reason, which the holders see: up to 255 characters", requiredMode = REQUIRED)
            @Nullable
            String reason,

            @Schema(description = "How long the holders have to release the lock: 0s to 1h, by default 30s") @Nullable
            String grace,

            @Schema(description = "Whether to force-release remaining holds after `grace`; by default false") @Nullable
            Boolean force) {

        private static final long GRACE_MILLIS_DEFAULT = 30_000;

        RequestRevoke parse(LockName lock) {
            var why = RequestInput.required("reason", reason);
            long graceMillis = Durations.millis("grace", grace, GRACE_MILLIS_DEFAULT);
            return RequestInput.valid(() -> new RequestRevoke(lock, why, graceMillis, Boolean.TRUE.equals(force)));
        }
    }

    /** The body of a request to release a lock by force. */
    record ForceReleaseRequest(
            @Schema(description = "The reason, recorded for auditing: up to 255 characters", requiredMode = REQUIRED)
            @Nullable
            String reason,

            @Schema(description = "Only the holds with this token; by default all") @Nullable
            String token,

            @Schema(description = "Only the holds of owners with this name; by default all") @Nullable
            String owner,

            @Schema(description = "Only the holds of owners in this session; by default all") @Nullable
            String session,

            @Schema(description = "The actor, recorded for auditing: up to 255 characters") @Nullable
            String by,

            @Schema(
                    description =
                            "How long the lock stays unavailable, at least: up to 60s; by default the hold's lock-delay")
            @Nullable
            String lockDelay) {

        ForceRelease parse(LockName lock) {
            var why = RequestInput.required("reason", reason);
            var epoch = token == null ? null : RequestInput.token(token);
            long delayMillis = Durations.millis("lockDelay", lockDelay, 0);
            var ownerSession = session == null ? null : RequestInput.session(session);
            return RequestInput.valid(
                    () -> new ForceRelease(lock, epoch, owner, why, by == null ? "" : by, delayMillis, ownerSession));
        }
    }

    /** The query parameters of a list of locks. */
    record ListRequest(
            @Parameter(description = "Only locks whose name starts with this prefix") @Nullable
            String prefix,

            @Parameter(description = "Only locks held by an owner of this name") @Nullable
            String owner,

            @Parameter(description = "Only locks held by this session") @Nullable
            String session,

            @Parameter(description = "Only locks with waiters") @Nullable
            Boolean contended,

            @Parameter(
                    description = "Only locks that a holder has held for longer than this, such as 10m; all holder"
                            + " filters must match the same holder")
            @Nullable
            String heldLongerThan,

            @Parameter(description = "Maximum number of locks per page: 1 to 500, by default 100") @Nullable
            Integer limit,

            @Parameter(description = "The cursor of the previous page") @Nullable
            String cursor) {

        Filter filter() {
            return new Filter(
                    RequestInput.prefix(prefix),
                    owner,
                    session == null ? null : RequestInput.session(session),
                    Boolean.TRUE.equals(contended));
        }

        /** The minimum time for which the locks must have been held; negative for no minimum. */
        long heldMillis() {
            return heldLongerThan == null ? -1 : Durations.millis("heldLongerThan", heldLongerThan);
        }

        @Nullable
        LockName after() {
            var row = Page.rowBefore(cursor);
            return row == null ? null : RequestInput.name(LockName::new, row);
        }

        int rows() {
            return RequestInput.limit(limit);
        }
    }
}

package io.holdfast.lock.web;

import static io.swagger.v3.oas.annotations.media.Schema.RequiredMode.REQUIRED;

import io.holdfast.core.AccessRole;
import io.holdfast.lock.LockCommand;
import io.holdfast.lock.LockName;
import io.holdfast.lock.web.LockRequests.ReleaseLockRequest;
import io.holdfast.web.Caller;
import io.holdfast.web.Durations;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.json.JsonInput;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The body of a request with independent operations on locks. */
@Schema(name = "LockBatchRequest")
record LockBatchRequest(
        @Schema(description = "1 to 256 operations, which are applied in this order", requiredMode = REQUIRED) @Nullable
        List<OperationRequest> operations,

        @Schema(
                description = "How long to hold the request while an acquisition waits: 0s to 1s. With it, or with a"
                        + " `key`, the status is 200 whatever the results are")
        @Nullable
        String poll)
        implements JsonInput.Itemized {

    static final int OPERATIONS_MAX = 256;

    /** Short enough for the ordinary timeout of a forwarded request. Longer waits use the event feed. */
    private static final Duration POLL_MAX = Duration.ofSeconds(1);

    /** Names are cut to this length in the audit trail, because invalid ones are recorded too. */
    private static final int AUDITED_LENGTH_MAX = 255;

    /** One operation: exactly one of {@code acquire}, {@code release} and {@code cancel}. */
    @Schema(name = "LockOperation")
    record OperationRequest(
            @Schema(
                    description = "The operation's idempotency key, under which it can be repeated in any batch; by"
                            + " default derived from the request's key and the operation's position")
            @Nullable
            String key,

            @Schema(description = "The lock to acquire or release") @Nullable
            String lock,

            @Nullable AcquireLockRequest acquire,
            @Nullable ReleaseLockRequest release,
            @Nullable CancelRequest cancel) {

        /** Parses the operation, and checks the caller's access to its lock. */
        LockCommand parse(Caller caller) {
            if (acquire != null && release == null && cancel == null) {
                return acquire.parseWithoutClaim(admittedLock(caller));
            }
            if (release != null && acquire == null && cancel == null) {
                return release.parse(admittedLock(caller));
            }
            if (cancel == null || acquire != null || release != null) {
                throw ProblemException.badRequest(
                        "an operation must have exactly one of \"acquire\", \"release\" and \"cancel\"");
            }
            if (lock != null) {
                throw ProblemException.badRequest("\"cancel\" identifies its wait by the ticket; omit \"lock\"");
            }
            return new LockCommand.Cancel(
                    RequestInput.ticket(RequestInput.required("ticket", cancel.ticket())),
                    RequestInput.session(cancel.session()));
        }

        private boolean waits() {
            return acquire != null && Durations.millis("wait", acquire.waitTime(), 0) > 0;
        }

        private LockName admittedLock(Caller caller) {
            var name = RequestInput.name(LockName::new, RequestInput.required("lock", lock));
            caller.require(AccessRole.WRITER, "lock", name.value());
            return name;
        }

        /** The id of the operation that does the same for a single request. */
        String operationId() {
            if (cancel != null) {
                return "cancelTicket";
            }
            return release != null ? "releaseLock" : "acquireLock";
        }

        /** The lock or ticket, as the audit trail shows it for a single request. */
        String auditedObject() {
            return cancel != null ? audited("ticket=", cancel.ticket()) : audited("name=", lock);
        }

        private static String audited(String label, @Nullable String name) {
            return name == null
                    ? ""
                    : label + Caller.noted(name.substring(0, Math.min(name.length(), AUDITED_LENGTH_MAX)));
        }
    }

    /** The wait to cancel. */
    @Schema(name = "LockCancellation")
    record CancelRequest(
            @Schema(description = "The waiting session", requiredMode = REQUIRED) @Nullable
            String session,

            @Schema(description = "The ticket", requiredMode = REQUIRED) @Nullable
            String ticket) {}

    List<OperationRequest> checked() {
        var all = RequestInput.elements("operations", operations);
        if (all.isEmpty() || all.size() > OPERATIONS_MAX) {
            throw ProblemException.badRequest(
                    "a batch must have 1 to " + OPERATIONS_MAX + " operations, but has " + all.size());
        }
        if (!isReadByResult() && all.stream().anyMatch(OperationRequest::waits)) {
            throw ProblemException.badRequest("a batch returns a ticket instead of waiting for a lock; use"
                    + " /locks/acquire-all to wait, or add \"poll\": \"0s\" and check each result");
        }
        return all;
    }

    /** Whether the client tracks the single operations. Any other client takes success for the success of all. */
    boolean isReadByResult() {
        return poll != null
                || RequestInput.elements("operations", operations).stream()
                        .anyMatch(operation -> operation.key() != null);
    }

    Duration pollTimeout() {
        return poll == null ? Duration.ZERO : Duration.ofMillis(Durations.millis("poll", poll, POLL_MAX));
    }
}

package io.holdfast.lock.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.lock.web.LockBatchResults.BatchView;
import io.holdfast.web.Api;
import io.holdfast.web.routing.CoordinationMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.tags.Tag;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.json.JsonMapper;

/** The endpoint for independent operations on locks that share one request. */
@RestController
@RequestMapping(path = Api.V1 + "/locks", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Locks")
class LockBatchController {

    /** Omits absent members, so that a new optional member leaves the fingerprints of other operations unchanged. */
    private static final JsonMapper CANONICAL = JsonMapper.builder()
            .changeDefaultPropertyInclusion(inclusion -> inclusion.withValueInclusion(JsonInclude.Include.NON_NULL))
            .build();

    private final LockBatchResults results;

    LockBatchController(LockBatchResults results) {
        this.results = results;
    }

    @PostMapping(path = "/batch", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "batchLocks", summary = "Acquire, release and cancel in one request", description = """
            The operations are independent: each has its own result, access check and idempotency key, and one that \
            fails does not affect the others. The request is never held. An acquisition needs a `session`; if it has \
            to wait, it returns a ticket, and the session's event feed announces the grant. That grant needs no claim, \
            so a client that stops waiting must cancel its ticket.""")
    BatchView batch(@RequestBody LockBatchRequest body, CoordinationMutation mutation) {
        long startNanos = System.nanoTime();
        var caller = mutation.caller();
        var batch = mutation.batch();
        for (var operation : body.checked()) {
            batch.add(
                    operation.key(),
                    operation.operationId(),
                    operation.auditedObject(),
                    CANONICAL.writeValueAsBytes(operation),
                    () -> operation.parse(caller));
        }
        var view = results.of(batch.submit(), startNanos);
        batch.audit();
        return view;
    }
}

package io.holdfast.lock.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.OutcomeUnknownException;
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
    private final AcquireDeferral deferral;

    LockBatchController(LockBatchResults results, CoordinationGroup coordinationGroup) {
        this.results = results;
        this.deferral = new AcquireDeferral(coordinationGroup);
    }

    @PostMapping(path = "/batch", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "batchLocks", summary = "Acquire, release and cancel in one request", description = """
            The operations are independent: each has its own result, access check and idempotency key, and one that \
            fails does not affect the others. If one fails, so does the request, unless it has `poll` or an operation \
            has a `key`. An acquisition needs a `session`; if it has to wait longer than \
            `poll`, it returns a ticket, and the session's event feed announces the grant. That grant needs no claim, \
            so a client that stops waiting must cancel its ticket.""")
    BatchView batch(@RequestBody LockBatchRequest body, CoordinationMutation mutation) {
        long startNanos = System.nanoTime();
        var timeout = body.pollTimeout();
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
        var items = batch.submit(command -> deferral.of(command, timeout));
        try {
            results.await(items, timeout);
            var view = results.of(items, startNanos);
            if (!body.isReadByResult()) {
                view.requireSuccess();
            }
            return view;
        } catch (ClusterException e) {
            throw new OutcomeUnknownException("the results of the operations could not be read: " + e.getMessage());
        } finally {
            batch.audit();
        }
    }
}

package io.holdfast.web.admin;

import io.holdfast.cluster.ReplicaVerification;
import io.holdfast.web.Api;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.List;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Starts a full comparison of the replicas. */
@RestController
@RequestMapping(path = Api.V1, produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Cluster")
class VerificationController {

    @Schema(name = "Verification")
    record VerificationView(List<StartedCheckView> groups) {}

    /** @param id a replica has run this check, or a later one, when its {@code fullCheck} has at least this id */
    @Schema(name = "StartedCheck")
    record StartedCheckView(String group, long id) {}

    private final ReplicaVerification verification;

    VerificationController(ReplicaVerification verification) {
        this.verification = verification;
    }

    @PostMapping("/cluster/verify")
    @Operation(operationId = "verifyCluster", summary = "Compare the whole state of all replicas", description = """
            Every replica hashes its whole state, with all messages and cache values, as of one log entry of its group. This \
            continues after the response, while requests are served; `GET /cluster` shows each replica's `fullCheck`. A replica \
            that differs from the majority is taken out of service and rebuilt. A repeated request restarts the checks. Requires \
            the `operator` role if authentication is enabled.""")
    ResponseEntity<VerificationView> verify() {
        var groups = verification.startFullChecks().entrySet().stream()
                .map(started -> new StartedCheckView(started.getKey(), started.getValue()))
                .toList();
        return ResponseEntity.status(HttpStatus.ACCEPTED).body(new VerificationView(groups));
    }
}

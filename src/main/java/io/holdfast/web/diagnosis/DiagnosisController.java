package io.holdfast.web.diagnosis;

import io.holdfast.web.Api;
import io.holdfast.web.Caller;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.tags.Tag;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Reports what is wrong with the cluster. */
@RestController
@RequestMapping(path = Api.V1, produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Cluster")
class DiagnosisController {

    private final ClusterDiagnosis diagnosis;

    DiagnosisController(ClusterDiagnosis diagnosis) {
        this.diagnosis = diagnosis;
    }

    @GetMapping("/cluster/diagnosis")
    @Operation(operationId = "getClusterDiagnosis", summary = "Show what is wrong, with remedies", description = """
            Returns the findings of all nodes, each with its remedy. Any node answers within 2 seconds, also without a \
            majority. A key with rules sees only the queues, topics and caches that it may read.""")
    DiagnosisView diagnosis() {
        return diagnosis.report(Caller.current().access());
    }
}

package io.holdfast.web.history;

import io.holdfast.web.Api;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.tags.Tag;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Returns the history of the cluster's totals. */
@RestController
@RequestMapping(path = Api.V1, produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Cluster")
class ClusterHistoryController {

    private final SampleHistory history;

    ClusterHistoryController(SampleHistory history) {
        this.history = history;
    }

    @GetMapping("/cluster/history")
    @Operation(operationId = "getClusterHistory", summary = "Get the history of the cluster", description = """
            Returns up to 360 samples of the requests, locks, sessions, messages and cache entries of the whole \
            cluster, by default one every ten seconds. The responding node keeps them in memory, so this needs no \
            majority, and the history begins when that node started.""")
    HistoryView history() {
        return history.totals();
    }
}

package io.holdfast.web.admin;

import io.holdfast.cluster.load.LoadSurvey;
import io.holdfast.web.Api;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.tags.Tag;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Reports where the load of the cluster is. */
@RestController
@RequestMapping(path = Api.V1, produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Cluster")
class LoadController {

    private final LoadSurvey survey;

    LoadController(LoadSurvey survey) {
        this.survey = survey;
    }

    @GetMapping("/cluster/load")
    @Operation(operationId = "getClusterLoad", summary = "Show the load and the busiest resources", description = """
            Returns the request rates of each Raft group, and estimates for the 20 busiest cache keys, queues and locks. \
            Rates are means of the last minute, and are updated every 5 seconds. Nodes that do not answer within 2 seconds \
            are listed in `missing`. Requires the `admin` role if authentication is enabled.""")
    LoadResponses.LoadView load() {
        return LoadResponses.LoadView.of(survey.report());
    }
}

package io.holdfast.web.admin;

import io.holdfast.core.AccessRole;
import io.holdfast.web.Api;
import io.holdfast.web.Caller;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.tags.Tag;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Reports how close the cluster is to its limits. */
@RestController
@RequestMapping(path = Api.V1, produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Cluster")
class CapacityController {

    private final CapacitySurvey survey;

    CapacityController(CapacitySurvey survey) {
        this.survey = survey;
    }

    @GetMapping("/cluster/capacity")
    @Operation(operationId = "getClusterCapacity", summary = "Show the usage of limits", description = """
            Returns the usage of everything that grows with use or uptime, with its limit, its largest consumer and what \
            reclaims it. Nodes that do not answer within 2 seconds are listed in `missing`.""")
    CapacityView capacity() {
        var report = survey.report();
        var access = Caller.current().access();
        return access.isEverywhere() && access.allows(AccessRole.OPERATOR) ? report : report.withoutConsumers();
    }
}

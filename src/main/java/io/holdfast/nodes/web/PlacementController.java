package io.holdfast.nodes.web;

import static io.holdfast.nodes.NodePrimitive.NODES;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.nodes.NodeCommand.Locate;
import io.holdfast.nodes.NodeCommand.PreferRegions;
import io.holdfast.nodes.NodeResult;
import io.holdfast.nodes.NodeRole;
import io.holdfast.nodes.Topology;
import io.holdfast.web.Api;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.routing.CoordinationMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Shows and sets the regions that should have the leaders. */
@RestController
@RequestMapping(path = Api.V1 + "/cluster/placement", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Cluster")
class PlacementController {

    @Schema(name = "PlacementRequest")
    record PlacementRequest(
            @Schema(
                    description = "In order of preference; empty for no preference",
                    requiredMode = Schema.RequiredMode.REQUIRED)
            @Nullable
            List<@Nullable String> leaderRegions) {}

    @Schema(name = "Placement")
    record PlacementView(
            List<String> leaderRegions,

            @Schema(description = "The regions of all nodes except edge nodes")
            List<String> regions) {

        private static PlacementView of(Topology topology) {
            var regions = topology.locations().stream()
                    .filter(location -> location.role() != NodeRole.EDGE
                            && !location.region().isEmpty())
                    .map(Locate::region)
                    .distinct()
                    .sorted()
                    .toList();
            return new PlacementView(topology.leaderRegions(), regions);
        }
    }

    private final CoordinationGroup coordinationGroup;

    PlacementController(CoordinationGroup coordinationGroup) {
        this.coordinationGroup = coordinationGroup;
    }

    @GetMapping
    @Operation(operationId = "getPlacement", summary = "Show the leader regions", description = """
            The regions that should have the leaders, in order of preference, and the regions that can be chosen.""")
    PlacementView get() {
        return coordinationGroup.read(NODES, (registry, _) -> PlacementView.of(registry.topology()));
    }

    @PutMapping
    @Operation(operationId = "setPlacement", summary = "Set the leader regions", description = """
            Each group transfers its leadership to the first listed region in which it has a healthy member. This continues \
            after the response; `GET /cluster` shows the leaders. Any member can still be elected when a leader fails.""")
    PlacementView set(@RequestBody PlacementRequest body, CoordinationMutation mutation) {
        var wanted = RequestInput.<String>elements("leaderRegions", body.leaderRegions());
        var command = RequestInput.valid(() -> new PreferRegions(wanted));
        var regions = get().regions();
        for (var region : wanted) {
            if (!regions.contains(region)) {
                throw ProblemException.badRequest(
                        "no node that can lead is in the region " + RequestInput.quoted(region)
                                + (regions.isEmpty()
                                        ? "; set holdfast.node.region on the nodes first"
                                        : "; choose from " + String.join(", ", regions)));
            }
        }
        mutation.submit(command, NodeResult.Recorded.class);
        return new PlacementView(wanted, regions);
    }
}

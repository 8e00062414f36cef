package io.holdfast.nodes.web;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.nodes.NodeCommand.Cause;
import io.holdfast.nodes.NodeCommand.Retire;
import io.holdfast.nodes.NodeResult;
import io.holdfast.nodes.NodeResult.Refused;
import io.holdfast.nodes.NodeResult.Retiring;
import io.holdfast.web.Api;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.routing.CoordinationMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@RestController
@RequestMapping(path = Api.V1 + "/cluster/nodes", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Cluster")
class NodeController {

    /** The response to the removal of a node, which continues in the background. */
    @Schema(name = "NodeRemoval")
    record RemovalView(
            String node,
            @Schema(allowableValues = "DRAINING") String standing) {}

    private final CoordinationGroup coordinationGroup;

    NodeController(CoordinationGroup coordinationGroup) {
        this.coordinationGroup = coordinationGroup;
    }

    @DeleteMapping("/{node}")
    @Operation(operationId = "removeNode", summary = "Remove a node", description = """
            The node's leaderships are transferred, then it is removed from one Raft group after the other. This continues \
            after the response, even if the leader changes; `GET /cluster` shows the progress. The node stays up, returns 503 \
            and never votes again; with an empty disk it can join again. Only one node can be removed at a time, and not while \
            another one joins. The request is refused if fewer than three voters would be left, unless it is forced, and \
            always if no majority of the remaining voters is reachable.""")
    ResponseEntity<RemovalView> remove(
            @Parameter(description = "The node's name", example = "n4") @PathVariable String node,
            @Parameter(description = "Remove the node even if fewer than three voters are left")
                    @RequestParam(defaultValue = "false")
                    boolean force,
            CoordinationMutation mutation) {
        var command = RequestInput.valid(() -> new Retire(node, Cause.REQUESTED));
        var objection = NodeRemovalProblems.objection(coordinationGroup.view().nodes(), node, force);
        if (objection != null) {
            throw new ProblemException(objection);
        }
        return switch (mutation.submit(command, NodeResult.class)) {
            case Retiring retiring ->
                ResponseEntity.status(HttpStatus.ACCEPTED).body(new RemovalView(retiring.node(), "DRAINING"));
            case Refused(var reason) -> throw mutation.refuse(NodeRemovalProblems.refused(reason, node));
            case NodeResult other -> throw new IllegalStateException("unexpected command result: " + other);
        };
    }
}

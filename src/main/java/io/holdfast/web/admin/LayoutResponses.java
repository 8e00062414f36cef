package io.holdfast.web.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.cluster.ClusterView;
import io.holdfast.cluster.FaultTolerance;
import io.holdfast.cluster.LinkMonitor;
import io.holdfast.cluster.ReplicaVerification.NodeReport;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The parts of {@code GET /cluster} that describe fault tolerance, rebalancing and the links between nodes. */
final class LayoutResponses {

    private LayoutResponses() {}

    @Schema(name = "Survival", description = "How many further failures leave every group with a majority")
    record SurvivalView(
            int nodes,
            int zones,
            int regions,
            String summary,

            @Schema(description = "The group that tolerates the least")
            String limitedBy,

            String reason,
            List<String> warnings) {

        static @Nullable SurvivalView of(ClusterView view, List<NodeReport> reports) {
            var tolerance = FaultTolerance.of(view, reports);
            return tolerance == null
                    ? null
                    : new SurvivalView(
                            tolerance.nodes(),
                            tolerance.zones(),
                            tolerance.regions(),
                            tolerance.summary(),
                            tolerance.limitedBy(),
                            tolerance.reason(),
                            tolerance.warnings());
        }
    }

    @Schema(name = "Rebalancing", description = "The number of data groups, and those that have yet to move")
    record RebalancingView(int groups, int remaining, List<MoveView> moves) {

        static RebalancingView of(ClusterView view) {
            var moves = new ArrayList<MoveView>();
            view.plannedMoves().forEach((group, target) -> {
                var nodes = view.membersOrAssigned(group);
                moves.add(new MoveView(group, without(target, nodes), without(nodes, target)));
            });
            return new RebalancingView(view.groups().size() - 1, moves.size(), moves);
        }

        private static List<String> without(List<String> nodes, List<String> excluded) {
            return nodes.stream().filter(node -> !excluded.contains(node)).toList();
        }
    }

    @Schema(name = "GroupMove", description = "The nodes that have yet to join and to leave a data group")
    record MoveView(String group, List<String> adding, List<String> removing) {}

    @Schema(name = "Links", description = "The responding node's round trips, and its election timeout")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record LinksView(
            Map<String, Double> roundTripMillis,
            long electionTimeoutMillis,

            @Schema(description = "The remedy, if the timeout does not suit the round trips") @Nullable
            String advice) {

        static LinksView of(LinkMonitor.Status status) {
            return new LinksView(status.roundTripMillis(), status.electionTimeoutMillis(), status.advice());
        }
    }
}

package io.holdfast.cluster;

import java.util.List;
import java.util.Map;

/** The labels of the nodes and the intended placement of the groups, as far as this node knows. */
public interface ClusterLayout {

    /** A cluster without labels, in which every node has every group. */
    ClusterLayout UNIFORM = _ -> new Labels("", "", "auto");

    /** A node's zone and region, each empty if not set, and its configured role in lower case. */
    record Labels(String zone, String region, String role) {}

    Labels labelsOf(String node);

    /** The regions that should have the leaders, in order of preference. */
    default List<String> leaderRegions() {
        return List.of();
    }

    /**
     * Computes the nodes that each data group will have after rebalancing, by group name; omits groups without a plan.
     *
     * @param members the current nodes of each group
     */
    default Map<String, List<String>> plannedNodes(Map<String, List<String>> members) {
        return Map.of();
    }
}

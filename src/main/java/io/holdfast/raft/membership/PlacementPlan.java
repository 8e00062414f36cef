package io.holdfast.raft.membership;

import io.holdfast.cluster.ClusterLayout;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.plan.ReplicaAssigner;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Derives the intended nodes of the data groups from the node registry. */
final class PlacementPlan implements ClusterLayout {

    private final NodeRegistry nodeRegistry;
    private final int voters;
    private final int dataGroups;

    PlacementPlan(NodeRegistry nodeRegistry, int voters, int dataGroups) {
        this.nodeRegistry = nodeRegistry;
        this.voters = voters;
        this.dataGroups = dataGroups;
    }

    @Override
    public Map<String, List<String>> plannedNodes(Map<String, List<String>> members) {
        var assigned = nodeRegistry.assignedNodes();
        var registry = nodeRegistry.view();
        var candidates = ReplicaAssigner.candidates(registry, voters);
        // A voter that has not registered yet would appear to lose its replicas.
        if (candidates.isEmpty() || !ReplicaAssigner.knowsAll(registry.rows(), registry.voters(), _ -> true)) {
            return assigned;
        }
        var groups =
                IntStream.range(0, dataGroups).mapToObj(LocalGroups::dataGroup).toList();
        var before = groups.stream()
                .map(group -> assigned.getOrDefault(group, members.getOrDefault(group, List.of())))
                .toList();
        var after = ReplicaAssigner.target(registry, before, candidates);
        return IntStream.range(0, groups.size()).boxed().collect(Collectors.toMap(groups::get, after::get));
    }

    @Override
    public Labels labelsOf(String node) {
        var location = nodeRegistry.topology().locationOf(node);
        return new Labels(
                location.zone(), location.region(), location.role().name().toLowerCase(Locale.ROOT));
    }

    @Override
    public List<String> leaderRegions() {
        return nodeRegistry.topology().leaderRegions();
    }
}

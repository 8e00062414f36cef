package io.holdfast.raft.membership;

import io.holdfast.cluster.ClusterLayout;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.nodes.Topology;
import io.holdfast.placement.FailureDomains;
import io.holdfast.placement.Placement;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.NodeRegistry;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Derives the intended nodes of the data groups from the node registry. */
final class PlacementPlan implements ClusterLayout {

    private final NodeRegistry nodeRegistry;
    private final ReplicaAssigner.Numbers numbers;

    PlacementPlan(NodeRegistry nodeRegistry, ReplicaAssigner.Numbers numbers) {
        this.nodeRegistry = nodeRegistry;
        this.numbers = numbers;
    }

    static FailureDomains domains(Topology topology, Collection<String> nodes) {
        return new FailureDomains(
                nodes,
                node -> topology.locationOf(node).region(),
                node -> topology.locationOf(node).zone(),
                topology.leaderRegions());
    }

    /**
     * The nodes that can hold data: voters, data nodes, and nodes that lost their vote with their disk and are about to
     * regain it.
     */
    List<String> candidates(List<NodeRecord> rows, Collection<List<String>> assignments, Topology topology) {
        var voters = nodeRegistry.currentVoters();
        boolean hasPlaces = voters.size() < numbers.voters();
        return rows.stream()
                .filter(row -> !row.isLeaving())
                .filter(row -> switch (topology.locationOf(row.node()).role()) {
                    case DATA -> true;
                    case EDGE -> false;
                    case AUTO ->
                        voters.contains(row.peer())
                                || (hasPlaces && assignments.stream().anyMatch(nodes -> nodes.contains(row.node())));
                })
                .map(NodeRecord::node)
                .toList();
    }

    /** The intended nodes of each data group, given the current ones. */
    List<List<String>> target(List<List<String>> before, Collection<String> candidates, Topology topology) {
        return Placement.moved(before, candidates, numbers.dataReplicas(), domains(topology, candidates))
                .nodes();
    }

    @Override
    public Map<String, List<String>> plannedNodes(Map<String, List<String>> members) {
        var assigned = nodeRegistry.assignedNodes();
        var topology = nodeRegistry.topology();
        var candidates = candidates(nodeRegistry.rows(), assigned.values(), topology);
        // A voter that has not registered yet would appear to lose its replicas.
        if (candidates.isEmpty()
                || !ReplicaAssigner.knowsAll(nodeRegistry.rows(), nodeRegistry.currentVoters(), _ -> true)) {
            return assigned;
        }
        var groups = IntStream.range(0, numbers.dataGroups())
                .mapToObj(LocalGroups::dataGroup)
                .toList();
        var before = groups.stream()
                .map(group -> assigned.getOrDefault(group, members.getOrDefault(group, List.of())))
                .toList();
        var after = target(before, candidates, topology);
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

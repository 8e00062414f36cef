package io.holdfast.raft.verify;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.ReplicaVerdict;
import io.holdfast.cluster.ReplicaVerification.NodeReport;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The reports on which a node decides whether it may discard replicas: each needs a majority of its group that matches
 * without it.
 *
 * @param members the member nodes of each group whose replica would be discarded
 * @param reports from the nodes that have just responded
 */
record RebuildEvidence(String self, Map<String, List<String>> members, Collection<NodeReport> reports) {

    /** Why the replicas must be kept; empty if they may be discarded. */
    Optional<String> objection() {
        return members.entrySet().stream()
                .flatMap(group -> objection(group.getKey(), group.getValue()).stream())
                .findFirst();
    }

    private Optional<String> objection(String group, List<String> nodes) {
        int majority = nodes.size() / 2 + 1;
        var others = nodes.stream().filter(node -> !node.equals(self)).toList();
        if (others.size() < majority) {
            return Optional.of(group + " would have no majority without this node; add a node, or restore a backup");
        }
        var missing = others.stream().filter(node -> !isWitness(node, group)).toList();
        return others.size() - missing.size() >= majority
                ? Optional.empty()
                : Optional.of(group + " needs " + majority + " matching replicas, and cannot rely on " + missing
                        + "; start stopped nodes, or else replace the disks of diverged nodes one at a time");
    }

    private boolean isWitness(String node, String group) {
        return reports.stream()
                .anyMatch(report -> report.node().equals(node)
                        && report.verdictIn(group) == ReplicaVerdict.MATCHING
                        && !isRebuiltFirst(report));
    }

    /** Nodes that must discard all their replicas, and depend on each other, proceed in the order of their names. */
    private boolean isRebuiltFirst(NodeReport other) {
        return members.containsKey(CoordinationGroup.GROUP)
                && other.verdictIn(CoordinationGroup.GROUP).needsRebuild()
                && other.node().compareTo(self) < 0;
    }
}

package io.holdfast.raft.plan;

import io.holdfast.nodes.NodeRecord;
import io.holdfast.nodes.NodeRole;
import io.holdfast.placement.FailureDomains;
import io.holdfast.raft.group.RegistryView;
import io.holdfast.raft.peer.PeerDirectory;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Rates the nodes that could become voters by their regions and zones.
 *
 * @param isAlive tests a peer id
 */
public record VoterCandidates(RegistryView registry, Predicate<String> isAlive) {

    /** Whether a running node is better located for a free place than this one. */
    public boolean hasBetterThan(String node) {
        var voters = registry.voters().stream()
                .map(PeerDirectory::nodeOf)
                .filter(voter -> !registry.isLeaving(voter))
                .toList();
        var domains = domains();
        return nodes().stream().anyMatch(other -> domains.cost(other, voters) < domains.cost(node, voters));
    }

    /** Whether a running node could take this voter's place without concentrating the voters in a zone or region. */
    public boolean hasEquivalentOf(String voter) {
        var staying = registry.voters().stream()
                .map(PeerDirectory::nodeOf)
                .filter(node -> !node.equals(voter))
                .toList();
        var domains = domains();
        return nodes().stream()
                .anyMatch(other -> domains.colocation(other, staying) <= domains.colocation(voter, staying));
    }

    /** The running nodes that could become voters. */
    List<String> nodes() {
        var voters = registry.voters().stream().map(PeerDirectory::nodeOf).toList();
        return eligible()
                .filter(row -> !voters.contains(row.node()) && isAlive.test(row.peer()))
                .map(NodeRecord::node)
                .toList();
    }

    private FailureDomains domains() {
        return Placements.domains(
                registry.topology(), eligible().map(NodeRecord::node).toList());
    }

    private Stream<NodeRecord> eligible() {
        return registry.rows().stream().filter(row -> !row.isLeaving() && registry.roleOf(row.node()) != NodeRole.EDGE);
    }
}

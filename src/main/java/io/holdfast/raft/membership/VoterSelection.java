package io.holdfast.raft.membership;

import io.holdfast.nodes.NodeRecord;
import io.holdfast.nodes.NodeRole;
import io.holdfast.placement.FailureDomains;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.peer.PeerDirectory;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reserves a free place in the coordination group for a node in the region and zone with the fewest voters. The
 * reservation expires, so that a node which responds but cannot join does not keep the place empty.
 */
final class VoterSelection {

    static final long RESERVATION_MILLIS = 15_000;
    private static final long RENEWAL_MILLIS = 60_000;

    private final NodeRegistry nodeRegistry;
    private final Predicate<String> isAlive;
    private List<String> reservedAmong = List.of();
    private long reservedMillis;

    /** @param isAlive tests a peer id */
    VoterSelection(NodeRegistry nodeRegistry, Predicate<String> isAlive) {
        this.nodeRegistry = nodeRegistry;
        this.isAlive = isAlive;
    }

    /** Whether the node must leave the free place to a better located one; takes a monotonic time. */
    synchronized boolean mustYield(String node, long nowMillis) {
        var peers = nodeRegistry.currentVoters().stream().sorted().toList();
        if (!hasBetterCandidate(node, peers)) {
            return false;
        }
        // The same voters may be left with a free place again much later.
        if (!peers.equals(reservedAmong) || nowMillis - reservedMillis > RENEWAL_MILLIS) {
            reservedAmong = peers;
            reservedMillis = nowMillis;
        }
        return nowMillis - reservedMillis < RESERVATION_MILLIS;
    }

    private boolean hasBetterCandidate(String node, List<String> peers) {
        var voters = peers.stream().map(PeerDirectory::nodeOf).toList();
        var domains = domains();
        return candidates().stream().anyMatch(other -> domains.cost(other, voters) < domains.cost(node, voters));
    }

    /** Whether a running node could take this voter's place without concentrating the voters in a zone or region. */
    boolean hasEquivalentOf(String voter) {
        var staying = nodeRegistry.currentVoters().stream()
                .map(PeerDirectory::nodeOf)
                .filter(node -> !node.equals(voter))
                .toList();
        var domains = domains();
        return candidates().stream()
                .anyMatch(other -> domains.colocation(other, staying) <= domains.colocation(voter, staying));
    }

    /** The running nodes that could become voters. */
    List<String> candidates() {
        var voters =
                nodeRegistry.currentVoters().stream().map(PeerDirectory::nodeOf).toList();
        return eligible()
                .filter(row -> !voters.contains(row.node()) && isAlive.test(row.peer()))
                .map(NodeRecord::node)
                .toList();
    }

    private FailureDomains domains() {
        return PlacementPlan.domains(
                nodeRegistry.topology(), eligible().map(NodeRecord::node).toList());
    }

    private Stream<NodeRecord> eligible() {
        return nodeRegistry.rows().stream()
                .filter(row -> !row.isLeaving() && nodeRegistry.roleOf(row.node()) != NodeRole.EDGE);
    }
}

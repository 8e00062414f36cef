package io.holdfast.raft.membership;

import io.holdfast.nodes.NodeRecord;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.peer.PeerDirectory;
import java.util.List;
import java.util.function.Predicate;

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
        var topology = nodeRegistry.topology();
        var voters = peers.stream().map(PeerDirectory::nodeOf).toList();
        var eligible = nodeRegistry.rows().stream()
                .filter(row -> !row.isLeaving() && nodeRegistry.roleOf(row.node()) != NodeRole.EDGE)
                .toList();
        var domains = PlacementPlan.domains(
                topology, eligible.stream().map(NodeRecord::node).toList());
        return eligible.stream()
                .filter(row -> !voters.contains(row.node()) && isAlive.test(row.peer()))
                .anyMatch(row -> domains.cost(row.node(), voters) < domains.cost(node, voters));
    }
}

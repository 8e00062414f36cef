package io.holdfast.raft.membership;

import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.plan.VoterCandidates;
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
        var registry = nodeRegistry.view();
        var peers = registry.voters().stream().sorted().toList();
        if (!new VoterCandidates(registry, isAlive).hasBetterThan(node)) {
            return false;
        }
        // The same voters may be left with a free place again much later.
        if (!peers.equals(reservedAmong) || nowMillis - reservedMillis > RENEWAL_MILLIS) {
            reservedAmong = peers;
            reservedMillis = nowMillis;
        }
        return nowMillis - reservedMillis < RESERVATION_MILLIS;
    }
}

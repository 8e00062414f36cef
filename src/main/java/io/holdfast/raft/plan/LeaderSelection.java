package io.holdfast.raft.plan;

import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.raft.group.RegistryView;
import io.holdfast.raft.plan.LedGroup.Peer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Determines which members may lead a group, and which of them is preferred. */
public record LeaderSelection(RegistryView registry, int dataGroups, LinkMatrix links) {

    /**
     * The ids of the {@linkplain #rankedSuccessors successors}, best first. Declining nodes are passed over if another is
     * connected and has caught up.
     */
    public List<String> successors(LedGroup group, Set<String> declining) {
        return rankedSuccessors(group).stream()
                .sorted(Comparator.comparing(peer -> declining.contains(peer.node())
                        || group.lags(peer)
                        || !links.hasMajority(peer.node(), group.nodes())))
                .map(Peer::id)
                .toList();
    }

    /**
     * The peers that may take over from the leader, best first. They stay in the group, are in contact, and are trusted
     * to lead. Connections with a majority count first, and then the most entries; among those that have caught up, an
     * undisputed replica, the best connected one, and then the preferred leader.
     */
    List<Peer> rankedSuccessors(LedGroup group) {
        var staying = staying(group);
        // A blocked link may leave no path to a better leader but through a member that does not stay.
        var trusted = (links.blocked().isEmpty() ? staying : group.members())
                .stream()
                        .filter(peer -> !group.isLeader(peer) && peer.trust().permits(Duty.LEAD))
                        .toList();
        var nodes = trusted.stream().map(Peer::node).toList();
        var members = group.nodes();
        var preferred = preferred(group.number(), nodes);
        var bestConnected = links.bestLeaders(nodes, members);
        var readiness = Comparator.<Peer, Boolean>comparing(peer -> links.hasMajority(peer.node(), members))
                .thenComparing(staying::contains)
                .thenComparingLong(peer -> Math.min(peer.matchIndex(), group.commitIndex()))
                .thenComparing(peer -> peer.trust().permits(Duty.COUNT))
                .thenComparing(peer -> bestConnected.contains(peer.node()))
                .thenComparing(peer -> peer.node().equals(preferred))
                .thenComparingLong(Peer::matchIndex);
        return trusted.stream()
                .filter(Peer::isInContact)
                .sorted(readiness.reversed())
                .toList();
    }

    /**
     * Whether a successor is connected with a majority that excludes the leader. Its voters need not be in contact with
     * the leader, which may be unable to open connections.
     */
    public boolean hasElectableSuccessor(LedGroup group) {
        var voters = group.nodes().stream()
                .filter(node -> !node.equals(group.leader()))
                .toList();
        return rankedSuccessors(group).stream()
                .mapToLong(peer -> voters.stream()
                        .filter(voter -> links.areConnected(peer.node(), voter))
                        .count())
                .anyMatch(votes -> 2 * votes > group.members().size());
    }

    /** The members that are leaving neither the group nor the cluster. */
    List<Peer> staying(LedGroup group) {
        var assigned = registry.assignedNodes(group.number());
        return group.members().stream()
                .filter(peer ->
                        !registry.isLeaving(peer.node()) && (assigned == null || assigned.contains(peer.node())))
                .toList();
    }

    /**
     * The preferred leader of the group among these nodes; null if there are none, and for the coordination group if
     * all are equally good.
     */
    public @Nullable String preferred(int group, List<String> nodes) {
        var topology = registry.topology();
        var eligible = topology.inLeaderRegion(nodes);
        if (group == LedGroup.COORDINATION || nodes.isEmpty()) {
            return eligible.equals(nodes) ? null : Collections.min(eligible);
        }
        if (eligible.size() == 1) {
            return eligible.getFirst();
        }
        var byLoad = topology.leaderOf(group);
        if (byLoad != null && eligible.contains(byLoad)) {
            return byLoad;
        }
        var byAssignment = byAssignment(group);
        return byAssignment != null && eligible.contains(byAssignment)
                ? byAssignment
                : Placements.leaders(dataGroups, eligible).get(group);
    }

    /** Returns null if a group is not assigned yet, or one of the assigned nodes is leaving. */
    private @Nullable String byAssignment(int group) {
        var assignments = new ArrayList<List<String>>();
        for (int number = 0; number < dataGroups; number++) {
            var nodes = registry.assignedNodes(number);
            if (nodes == null || nodes.stream().anyMatch(registry::isLeaving)) {
                return null;
            }
            assignments.add(registry.topology().inLeaderRegion(nodes));
        }
        return Placements.leaders(assignments).get(group);
    }
}

package io.holdfast.raft.plan;

import io.holdfast.cluster.PeerState;
import io.holdfast.nodes.NodeCommand.Cause;
import io.holdfast.nodes.NodeCommand.Retire;
import io.holdfast.nodes.NodeLimits;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.nodes.NodeRecord.Status;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.group.RegistryView;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.plan.LedGroup.Peer;
import io.holdfast.raft.plan.MembershipAction.UpdateRegistry;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Starts the removal of a voter or data node that has been unreachable for {@code replace-after}, provided that another
 * node can take its place. A vote never moves back, so it does not move to a worse zone or region. An edge node is
 * removed after that time only if the node registry is filling up.
 */
public final class NodeReplacement {

    /** The number of registered nodes above which failed edge nodes are removed; too few to raise the alert. */
    private static final int CROWDED_NODES = NodeLimits.NODES_MAX / 4 * 3;

    private NodeReplacement() {}

    static Optional<MembershipAction> next(MembershipView view, LedGroup coordination, MembershipTimers timers) {
        if (!isEnabled(view)) {
            return Optional.empty();
        }
        return overdueVoters(view, coordination)
                .filter(candidates(view)::hasEquivalentOf)
                .findFirst()
                .or(() -> overdue(view, timers, NodeRole.EDGE).filter(_ -> isCrowded(view.registry())))
                .or(() -> overdue(view, timers, NodeRole.DATA).filter(_ -> canReplaceDataNode(view)))
                .map(node -> new UpdateRegistry(new Retire(node, Cause.FAILED)));
    }

    /** The failed voters that stay only because every candidate is in a worse zone or region. */
    public static List<String> retainedVoters(MembershipView view, LedGroup coordination) {
        var candidates = candidates(view);
        return isEnabled(view)
                ? overdueVoters(view, coordination)
                        .filter(node -> !candidates.nodes().isEmpty() && !candidates.hasEquivalentOf(node))
                        .toList()
                : List.of();
    }

    static List<NodeRecord> failedWithoutVote(MembershipView view) {
        return view.registry().rows().stream()
                .filter(row -> view.states().get(row.node()) == PeerState.FAILED
                        && !row.isLeaving()
                        && !view.registry().voters().contains(row.peer()))
                .toList();
    }

    private static boolean isEnabled(MembershipView view) {
        return view.settings().replaceAfterMillis() > 0
                && view.registry().rows().stream().noneMatch(row -> row.standing() == Status.RETIRING);
    }

    private static VoterCandidates candidates(MembershipView view) {
        return new VoterCandidates(view.registry(), peer -> view.isAlive(PeerDirectory.nodeOf(peer)));
    }

    private static Stream<String> overdueVoters(MembershipView view, LedGroup coordination) {
        if (coordination.members().size() < view.settings().voters()) {
            return Stream.empty();
        }
        return coordination.members().stream()
                .filter(peer -> peer.silentMillis() >= view.settings().replaceAfterMillis()
                        && peer.silentMillis() != Peer.UNCONTACTED
                        && view.registry().row(peer.node()) != null
                        && !view.registry().isLeaving(peer.node())
                        && coordination.hasMajorityWithout(peer))
                .map(Peer::node);
    }

    /** The node of this role that has been unreachable for the longest time, if that exceeds the limit. */
    private static Optional<String> overdue(MembershipView view, MembershipTimers timers, NodeRole role) {
        if (timers.failedSince().isEmpty()) {
            return Optional.empty();
        }
        long now = view.nowMillis();
        ToLongFunction<NodeRecord> failedMillis =
                row -> now - timers.failedSince().getOrDefault(row.peer(), now);
        return failedWithoutVote(view).stream()
                .filter(row -> view.registry().roleOf(row.node()) == role
                        && failedMillis.applyAsLong(row) >= view.settings().replaceAfterMillis())
                .max(Comparator.comparingLong(failedMillis))
                .map(NodeRecord::node);
    }

    /** A removed node needs an empty disk to return, so an edge node keeps its place until that is needed. */
    private static boolean isCrowded(RegistryView registry) {
        return registry.rows().stream().filter(row -> !row.isLeaving()).count() > CROWDED_NODES;
    }

    /** A group without a leader may need the failed node's replica to recover, so no node is removed meanwhile. */
    private static boolean canReplaceDataNode(MembershipView view) {
        long alive = view.registry().dataPeers().stream()
                .map(PeerDirectory::nodeOf)
                .filter(view::isAlive)
                .count();
        return alive >= view.registry().dataReplicas()
                && view.dataGroups().stream().allMatch(members -> members.reported() != null);
    }
}

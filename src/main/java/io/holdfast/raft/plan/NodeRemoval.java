package io.holdfast.raft.plan;

import io.holdfast.nodes.NodeCommand.Remove;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.nodes.NodeRecord.Status;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.plan.LedGroup.Peer;
import io.holdfast.raft.plan.MembershipAction.RemovePeer;
import io.holdfast.raft.plan.MembershipAction.Transfer;
import io.holdfast.raft.plan.MembershipAction.UpdateRegistry;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Removes leaving nodes: first from the data groups, then from the coordination group, and then from the node registry.
 * A leader that is leaving transfers its leadership, and the next leader removes it.
 */
final class NodeRemoval {

    private NodeRemoval() {}

    static Optional<MembershipAction> next(MembershipView view, LedGroup group) {
        for (var row : view.registry().rows()) {
            var action = row.isLeaving() ? step(view, group, row) : null;
            if (action != null) {
                return Optional.of(action);
            }
        }
        return Optional.empty();
    }

    private static @Nullable MembershipAction step(MembershipView view, LedGroup group, NodeRecord row) {
        var member = group.members().stream()
                .filter(peer -> isToBeRemoved(row, peer.id()))
                .findFirst()
                .orElse(null);
        if (member == null) {
            return group.isCoordination() && isComplete(view, row)
                    ? new UpdateRegistry(new Remove(row.node(), row.peer()))
                    : null;
        }
        if (group.isCoordination() ? mayHaveReplicas(view, row) : awaitsReplacement(view, group, row)) {
            return null;
        }
        if (group.isLeader(member)) {
            return view.hasSuccessor(group) ? new Transfer(TransferReason.REMOVAL, null) : null;
        }
        return view.canSpare(group, member) ? new RemovePeer(member.id(), true) : null;
    }

    /** Of a removed node, only the recorded peer matches, because the node may have rejoined under a new peer id. */
    private static boolean isToBeRemoved(NodeRecord row, String peer) {
        return row.standing() == Status.RETIRING
                ? PeerDirectory.nodeOf(peer).equals(row.node())
                : row.peer().equals(peer);
    }

    /** Whether the removal of a node without a vote can be recorded. */
    private static boolean isComplete(MembershipView view, NodeRecord row) {
        return row.standing() == Status.RETIRING
                && (view.registry().roleOf(row.node()) != NodeRole.DATA || !mayHaveReplicas(view, row));
    }

    private static boolean mayHaveReplicas(MembershipView view, NodeRecord row) {
        return view.dataGroups().stream().anyMatch(members -> members.mayInclude(peer -> isToBeRemoved(row, peer)));
    }

    /** Whether another node is about to take over the leaving node's replica of the data group. */
    private static boolean awaitsReplacement(MembershipView view, LedGroup group, NodeRecord row) {
        var registry = view.registry();
        var assigned = registry.assignedNodes(group.number());
        if (assigned == null || row.standing() == Status.REMOVED) {
            return false;
        }
        if (assigned.contains(row.node())) {
            return registry.hasSurplusNodes();
        }
        var members = group.members().stream().map(Peer::node).toList();
        return assigned.stream()
                .anyMatch(node -> !members.contains(node) && !registry.isLeaving(node) && view.isUnimpaired(node));
    }
}

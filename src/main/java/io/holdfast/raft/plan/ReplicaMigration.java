package io.holdfast.raft.plan;

import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.raft.plan.LedGroup.Peer;
import io.holdfast.raft.plan.MembershipAction.RemovePeer;
import io.holdfast.raft.plan.MembershipAction.Transfer;
import java.util.List;
import java.util.Optional;

/**
 * Removes the replicas of nodes that a data group is no longer assigned to, once all assigned nodes are members and up
 * to date. New members request their own admission, and {@link NodeRemoval} removes nodes that leave the cluster.
 */
final class ReplicaMigration {

    private ReplicaMigration() {}

    static Optional<MembershipAction> next(MembershipView view, LedGroup group) {
        var registry = view.registry();
        var assigned = registry.assignedNodes(group.number());
        if (assigned == null) {
            return Optional.empty();
        }
        var surplus = group.members().stream()
                .filter(peer -> !assigned.contains(peer.node()) && !registry.isLeaving(peer.node()))
                .toList();
        if (surplus.isEmpty() || assigned.size() < registry.copies() || !areIntact(group, assigned)) {
            return Optional.empty();
        }
        if (surplus.stream().allMatch(group::isLeader)) {
            return view.hasSuccessor(group)
                    ? Optional.of(new Transfer(TransferReason.MIGRATION, null))
                    : Optional.empty();
        }
        return surplus.stream()
                .filter(peer -> !group.isLeader(peer) && view.canSpare(group, peer))
                .findFirst()
                .map(peer -> new RemovePeer(peer.id(), false));
    }

    /** Whether all of these nodes are members, in contact, up to date and undisputed. */
    private static boolean areIntact(LedGroup group, List<String> nodes) {
        return group.members().stream()
                .filter(peer ->
                        peer.isInContact() && !group.lags(peer) && peer.trust().permits(Duty.COUNT))
                .map(Peer::node)
                .toList()
                .containsAll(nodes);
    }
}

package io.holdfast.raft.plan;

import io.holdfast.nodes.NodeRecord.Status;
import io.holdfast.raft.group.RegistryView;
import io.holdfast.raft.peer.PeerDirectory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which nodes a leader admits. No rule waits for a failed member, or for the removal of another node, because
 * either may in turn need the new member.
 */
public final class AdmissionRules {

    private AdmissionRules() {}

    /** Why the node cannot be registered; null if it can. */
    public static @Nullable String registrationRefusal(RegistryView registry, String node) {
        var row = registry.row(node);
        return row != null && row.standing() == Status.RETIRING ? node + " is being removed" : null;
    }

    /**
     * Whether the coordination group accepts another voter. A leaving voter that the connected majority depends on gets
     * its successor first; otherwise it could never leave.
     */
    public static boolean hasVacancy(RegistryView registry, LedGroup coordination, LinkMatrix links, int voters) {
        var staying = coordination.nodes().stream()
                .filter(node -> !registry.isLeaving(node))
                .toList();
        var nextLeaders = staying.contains(coordination.leader()) ? List.of(coordination.leader()) : staying;
        boolean isConnected = nextLeaders.stream().anyMatch(node -> links.hasMajority(node, staying));
        return coordination.members().size() < voters
                || coordination.members().stream()
                        .filter(peer -> registry.isLeaving(peer.node()))
                        .anyMatch(peer -> !isConnected || !coordination.hasMajorityWithout(peer));
    }

    /** Why no data group accepts the peer; null if those do that are assigned to its node. */
    public static @Nullable String replicaRefusal(RegistryView registry, String peer) {
        var node = PeerDirectory.nodeOf(peer);
        if (registry.isLeaving(node)) {
            return node + " is being removed";
        }
        return registry.dataPeers().contains(peer) ? null : peer + " is not a voter or a registered data node yet";
    }
}

package io.holdfast.raft.membership;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.LocalNode;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.group.RaftGroupStatuses;
import io.holdfast.raft.peer.PeerDirectory;
import org.jspecify.annotations.Nullable;

/**
 * What this node knows about the coordination group: from its replica, from its copy of the metadata if it has no vote,
 * or from other nodes.
 */
public record CoordinationStatus(
        LocalNode local,
        PeerDirectory peerDirectory,
        NodeRegistry nodeRegistry,
        MetadataCopy metadataCopy,
        FailureDetector failureDetector,
        int voters) {

    public static final String REMOVED =
            "was removed from the cluster; to rejoin it, stop it, delete its data directory and start it while the other nodes are running";

    /** The leader; null if it is unknown. */
    public @Nullable ClusterNode leader() {
        if (metadataCopy.isInUse()) {
            return metadataCopy.leader();
        }
        var group = local.openCoordination();
        // A replica that accepts no entries does not hear from the leader.
        if (group == null || local.isSpare() || !group.state().trust().permits(Duty.VOTE)) {
            return local.identity().removed() ? null : failureDetector.leader();
        }
        return group.leader();
    }

    /** Whether this node is a voter or a registered data node. */
    public boolean mayHoldData() {
        var group = local.group(LocalGroups.COORDINATION);
        return metadataCopy.isInUse()
                ? nodeRegistry.dataPeers().contains(local.identity().peer())
                : group != null && group.isMember();
    }

    /** Whether this node's replica of the coordination group, or its copy of the metadata, is up to date. */
    public boolean isCoordinated() {
        var group = local.group(LocalGroups.COORDINATION);
        return metadataCopy.isInUse()
                ? metadataCopy.recent() != null
                : group != null && RaftGroupStatuses.of(group, peerDirectory).ready();
    }

    /** Whether a recent copy of the metadata shows that the cluster has enough voters that stay. */
    public boolean hasNoVacancy() {
        var recent = metadataCopy.recent();
        return recent != null
                && recent.response().voters().stream()
                                .filter(peer -> !nodeRegistry.isLeaving(PeerDirectory.nodeOf(peer)))
                                .count()
                        >= voters;
    }

    /** Why this node has no replica of the coordination group. */
    public String absence() {
        if (local.identity().removed()) {
            return "this node " + REMOVED;
        }
        return nodeRegistry.rows().isEmpty()
                ? "this node has not joined the cluster yet"
                : "this node is a spare and has no replica of the cluster state";
    }
}

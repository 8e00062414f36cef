package io.holdfast.raft;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.disk.Identity;
import io.holdfast.raft.group.GroupGates;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.MemoryLimit;
import io.holdfast.raft.membership.ClusterMembership;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.storage.SharedStorage;
import io.holdfast.raft.verify.ReplicaVerifier;
import java.util.List;

/** A node of a {@link LocalCluster}, with short ways to the parts that tests inspect. */
record TestNode(RaftNode parts, ClusterNode self) {

    List<LocalGroup> groups() {
        return parts.local.groups();
    }

    LocalGroup group() {
        return parts.local.openCoordination();
    }

    Identity identity() {
        return parts.local.identity();
    }

    String clusterId() {
        return parts.local.identity().clusterId();
    }

    String refusal() {
        return parts.local.refusal();
    }

    String waitsFor() {
        return parts.bootstrap.waitsFor();
    }

    SharedStorage sharedStorage() {
        return parts.storage.shared();
    }

    ClusterMembership clusterMembership() {
        return parts.membership;
    }

    RaftGroupView coordination() {
        return parts.membership.views().group(LocalGroups.COORDINATION);
    }

    MemoryLimit memory() {
        return parts.replicas.memory();
    }

    GroupGates gates() {
        return parts.replicas.gates();
    }

    ReplicaVerifier verifier() {
        return parts.replicas.verifier();
    }

    RoutedDataGroups ports() {
        return parts.services.dataGroups();
    }

    SnapshotBackup backup() {
        return parts.services.backup();
    }

    PeerResponse.Pong pong() {
        return parts.services.heartbeats().pong();
    }

    String absence() {
        return parts.membership.coordination().absence();
    }
}

package io.holdfast.raft;

import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.raft.group.LocalGroups.Prepared;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.store.Identity;
import java.util.List;

/** Refuses to start a node whose role contradicts its other settings or its data directory. */
final class RoleCheck {

    private static final String REMEDY =
            "remove the node from the cluster, delete its data directory and start it again";

    private RoleCheck() {}

    static void requireJoinAddresses(NodeSetup setup) {
        if (setup.node().role() == NodeRole.EDGE && !setup.members().joins()) {
            throw new ConfigurationRefusedException(
                    "holdfast.node.role is edge, but an edge node cannot found a cluster;"
                            + " set holdfast.cluster.join to the peer addresses of existing nodes");
        }
    }

    /** Groups would keep counting on the replicas that the node abandons. */
    static void requireSuitableDisk(NodeRole role, Identity identity, List<Prepared> prepared) {
        boolean isVoter =
                identity.peer().equals(identity.node()) || prepared.getFirst().lastIndex() >= 0;
        boolean hasData = prepared.stream().skip(1).anyMatch(Prepared::isOnDisk);
        if (role == NodeRole.EDGE && (isVoter || hasData)) {
            throw new ConfigurationRefusedException(
                    "holdfast.node.role is edge, but this node has replicas; restore its previous role, or " + REMEDY);
        }
        if (role == NodeRole.AUTO && !isVoter && hasData) {
            throw new ConfigurationRefusedException(
                    "holdfast.node.role is auto, but this node has replicas of data groups"
                            + " and no vote; set holdfast.node.role=data, or " + REMEDY);
        }
    }
}

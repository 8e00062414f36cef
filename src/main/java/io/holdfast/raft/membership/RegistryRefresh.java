package io.holdfast.raft.membership;

import static io.holdfast.nodes.NodePrimitive.NODES;

import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.LocalNode;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.group.RaftGroupStatuses;
import io.holdfast.raft.peer.UpgradeAgreement;

/** Refreshes the node registry, and the agreed features, which depend on it. */
final class RegistryRefresh {

    private final LocalNode local;
    private final NodeRegistry nodeRegistry;
    private final MetadataCopy metadataCopy;
    private final UpgradeAgreement features;

    /**
     * The commit index seen at the last check, which this node must apply to be up to date; {@code Long.MAX_VALUE} if
     * that check found no leader.
     */
    private long committed = Long.MAX_VALUE;

    RegistryRefresh(LocalNode local, NodeRegistry nodeRegistry, MetadataCopy metadataCopy, UpgradeAgreement features) {
        this.local = local;
        this.nodeRegistry = nodeRegistry;
        this.metadataCopy = metadataCopy;
        this.features = features;
    }

    /** Called several times a second by one thread. */
    void tick() {
        var metadata = metadataCopy.recent();
        if (!metadataCopy.isInUse()) {
            nodeRegistry.tick();
        } else if (metadata != null) {
            nodeRegistry.follow(metadata.machine(NODES), metadata.response().voters());
        }
        features.tick(knowsAllNodes()
                && (!nodeRegistry.hasRegistry() || !nodeRegistry.rows().isEmpty()));
    }

    /**
     * Whether this node has applied what was committed at its last check. Until then its node registry may lack a
     * node.
     */
    private boolean knowsAllNodes() {
        var group = local.group(LocalGroups.COORDINATION);
        var here = group == null ? null : group.division();
        if (group == null || here == null || group.leader() == null) {
            committed = Long.MAX_VALUE;
            return false;
        }
        boolean isUpToDate = group.state().index() >= committed;
        committed = RaftGroupStatuses.committedAnywhere(here);
        return isUpToDate;
    }
}

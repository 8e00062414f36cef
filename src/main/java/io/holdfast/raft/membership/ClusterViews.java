package io.holdfast.raft.membership;

import io.holdfast.cluster.ClusterView;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.cluster.RaftRole;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.LocalNode;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.group.RaftGroupStatuses;
import io.holdfast.raft.peer.UpgradeAgreement;
import java.util.List;

/** Builds the status of the cluster and of its groups, as seen by this node. */
public record ClusterViews(
        NodeSetup setup,
        LocalNode local,
        NodeRegistry nodeRegistry,
        MetadataCopy metadataCopy,
        UpgradeAgreement features,
        LeaderHints leaderHints,
        DataGroupMemberships dataGroupMemberships,
        NodeStatuses nodes) {

    public ClusterView cluster() {
        return new ClusterView(
                setup.members().self().node(),
                local.identity().clusterId(),
                groups(),
                nodes.of(local.openCoordination(), metadataCopy.isInUse()),
                nodeRegistry.assignedNodes(),
                new PlacementPlan(
                        nodeRegistry, setup.cluster().voters(), setup.groups().dataGroups()));
    }

    /** The status of all groups, the coordination group first. */
    public List<RaftGroupView> groups() {
        return LocalGroups.names(setup.groups().dataGroups()).stream()
                .map(this::group)
                .toList();
    }

    /** The status of a group. A closed data group is reported as closed only if it is broken. */
    public RaftGroupView group(String name) {
        var group = local.group(name);
        if (group == null || local.identity().removed()) {
            return RaftGroupView.starting(name);
        }
        var seen = RaftGroupStatuses.of(group, setup.members());
        return seen.role() == RaftRole.CLOSED && dataGroupMemberships.isBroken(name) ? seen : placed(seen);
    }

    /**
     * Completes the status of a group, whether this node has a replica of it or not. The coordination group is not
     * ready below the feature level of the latest release, or while it is undecided whether a higher one still holds.
     */
    private RaftGroupView placed(RaftGroupView seen) {
        if (LocalGroups.numberOf(seen.group()) < 0 && metadataCopy.isInUse()) {
            return RemoteGroupViews.coordination(metadataCopy, setup.members()).readyIf(!features.isBelowRelease());
        }
        return LocalGroups.numberOf(seen.group()) < 0
                ? seen.readyIf(!features.isBelowRelease() && !features.isUndecided())
                : RemoteGroupViews.of(seen, setup.members(), nodeRegistry, leaderHints);
    }

    /** Whether Ratis has closed a replica that this node should have. */
    public boolean hasClosedGroup() {
        return local.groups().stream().anyMatch(group -> {
            var here = group.division();
            return here != null
                    && !here.getInfo().isAlive()
                    && group(group.name()).role() == RaftRole.CLOSED;
        });
    }
}

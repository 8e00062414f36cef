package io.holdfast.raft;

import io.holdfast.disk.Identity;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.membership.BootstrapDecision;
import io.holdfast.raft.membership.FounderGuard;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a starting node does with its data directory. The result depends on the arguments alone. If the directory
 * has no cluster id, the {@link BootstrapDecision} follows.
 */
final class StartupDecision {

    private static final String ROLE_REMEDY =
            "remove the node from the cluster, delete its data directory and start it again";

    /**
     * @param joins whether {@code holdfast.cluster.join} is set
     * @param foundsAlone whether the node would found a cluster by itself if its disk were empty
     */
    record Settings(NodeRole role, boolean joins, boolean foundsAlone, int dataGroups) {}

    /** @param recordedRefusal why this node yielded to another cluster in an earlier run; null if it has not */
    record Disk(Identity identity, @Nullable String recordedRefusal) {}

    /**
     * What the replicas on the disk and the answers of other nodes show. Each text is null if its condition is absent.
     *
     * @param hasCoordinationLog whether the disk has entries of the coordination group
     * @param otherVoters the addresses of the other members of the coordination group, according to the disk
     * @param objection why another node forbids this one to serve
     * @param divergence why the replica of the coordination group is discarded; the other nodes have agreed to that
     * @param outdated the evidence that the disk is an older copy
     */
    record Findings(
            boolean hasCoordinationLog,
            boolean hasDataReplicas,
            List<String> otherVoters,
            @Nullable String objection,
            @Nullable String divergence,
            @Nullable String outdated) {}

    /** The next step of the node. */
    sealed interface Step {

        /** Collect the {@link Findings}, and decide again. */
        record Inspect() implements Step {}

        record Refuse(String reason) implements Step {}

        record StayRemoved() implements Step {}

        /** Found the cluster, or join it as a new peer. */
        record Bootstrap() implements Step {}

        /** Move all data aside, and join as a new peer. */
        record Discard(String cause) implements Step {}

        /** Keep the groups closed until a majority serves without this disk. */
        record AwaitMajority(String evidence) implements Step {}

        /** Open the groups on the disk. */
        record Recover() implements Step {}
    }

    private StartupDecision() {}

    /** @param findings null until they are requested, so that no replica is read if the identity decides */
    static Step of(Settings settings, Disk disk, @Nullable Findings findings) {
        var identity = disk.identity();
        if (settings.role() == NodeRole.EDGE && !settings.joins()) {
            return new Step.Refuse("holdfast.node.role is edge, but an edge node cannot found a cluster;"
                    + " set holdfast.cluster.join to the peer addresses of existing nodes");
        }
        if (disk.recordedRefusal() != null) {
            return new Step.Refuse(disk.recordedRefusal());
        }
        if (identity.removed()) {
            return new Step.StayRemoved();
        }
        if (identity.clusterId().isEmpty()) {
            return new Step.Bootstrap();
        }
        var mismatch = BootstrapDecision.groupMismatch(settings.dataGroups(), identity.dataGroups());
        if (mismatch != null) {
            return new Step.Refuse(mismatch);
        }
        return findings == null ? new Step.Inspect() : afterInspection(settings, identity, findings);
    }

    private static Step afterInspection(Settings settings, Identity identity, Findings findings) {
        // First, so that a refused node leaves its data as it is.
        if (findings.objection() != null) {
            return new Step.Refuse(findings.objection());
        }
        boolean isSoleFounder = identity.founders().keySet().equals(Set.of(identity.node()));
        if (isSoleFounder && settings.foundsAlone() && !findings.otherVoters().isEmpty()) {
            return new Step.Refuse("the cluster has grown, but " + FounderGuard.hazard(findings.otherVoters()));
        }
        if (findings.divergence() != null) {
            return new Step.Discard(findings.divergence());
        }
        if (findings.outdated() != null) {
            return new Step.AwaitMajority(findings.outdated());
        }
        var role = settings.role();
        // Groups would keep counting on the replicas that the node abandons in these roles.
        boolean isVoter = identity.peer().equals(identity.node()) || findings.hasCoordinationLog();
        if (role == NodeRole.EDGE && (isVoter || findings.hasDataReplicas())) {
            return new Step.Refuse("holdfast.node.role is edge, but this node has replicas;"
                    + " restore its previous role, or " + ROLE_REMEDY);
        }
        if (role == NodeRole.AUTO && !isVoter && findings.hasDataReplicas()) {
            return new Step.Refuse("holdfast.node.role is auto, but this node has replicas of data groups"
                    + " and no vote; set holdfast.node.role=data, or " + ROLE_REMEDY);
        }
        return new Step.Recover();
    }
}

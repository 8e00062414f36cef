package io.holdfast.raft.group;

import io.holdfast.cluster.LeaderResponder;
import io.holdfast.cluster.NodeRuntime;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.core.Primitive;
import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.config.ConsensusProperties;
import io.holdfast.raft.config.GroupProperties;
import io.holdfast.raft.config.NodeProperties;
import io.holdfast.raft.config.VerifyProperties;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerTls;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The node's configuration, and the primitives and leader responders that run in its groups. */
public record NodeSetup(
        NodeProperties node,
        ClusterProperties cluster,
        ConsensusProperties tuning,
        GroupProperties groups,
        VerifyProperties verify,
        PeerDirectory members,
        PeerTls tls,
        List<Primitive<?, ?>> primitives,
        List<LeaderResponder> responders,
        NodeRuntime runtime,
        PeriodicScheduler scheduler) {

    /** The cause and the remedy if an archive is configured that this node does not restore; otherwise null. */
    public @Nullable String restoreWarning() {
        return members.joins() && groups.restore() != null
                ? "holdfast.restore has no effect with holdfast.cluster.join: to restore the archive on this node, remove"
                        + " holdfast.cluster.join and list the founders in holdfast.cluster.members"
                : null;
    }
}

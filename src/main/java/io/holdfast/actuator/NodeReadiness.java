package io.holdfast.actuator;

import io.holdfast.cluster.ClusterView;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.cluster.ReplicaVerification.NodeReport;
import io.holdfast.cluster.TrustLevel.Duty;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node should receive requests. It needs the coordination group, and must not be catching up with a
 * data group, because rolling updates rely on that. A data group that has failed affects only its own requests.
 */
final class NodeReadiness {

    /** How long a starting node that could serve locks waits to hear from the leaders of the data groups. */
    static final Duration LEADER_WAIT = Duration.ofSeconds(15);

    private @Nullable Long coordinatedNanos;
    private boolean wasReady;

    synchronized boolean isReady(ClusterView view, NodeReport own, long nowNanos) {
        if (!isReady(view.coordination())) {
            return false;
        }
        if (coordinatedNanos == null) {
            coordinatedNanos = nowNanos;
        }
        boolean awaitsLeaders = !wasReady && nowNanos - coordinatedNanos < LEADER_WAIT.toNanos();
        boolean isReady = view.groups().stream()
                .filter(group -> own.trustIn(group.group()).permits(Duty.COUNT))
                .filter(group -> awaitsLeaders || hasLeader(group))
                .allMatch(NodeReadiness::isReady);
        wasReady |= isReady;
        return isReady;
    }

    static boolean isReady(RaftGroupView group) {
        return hasLeader(group) && group.ready();
    }

    private static boolean hasLeader(RaftGroupView group) {
        return group.leader() != null && !group.isCutOff();
    }
}

package io.holdfast.raft;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.ReplicaVerification;
import io.holdfast.core.Request;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.verify.ReplicaVerifier;
import io.holdfast.session.SessionCommand;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Implements replica verification on a Raft node. */
record ClusterVerification(ReplicaVerifier verifier, CoordinationGroup coordination, RoutedDataGroups dataGroups)
        implements ReplicaVerification {

    @Override
    public NodeReport own() {
        return verifier.own();
    }

    @Override
    public List<NodeReport> all() {
        return verifier.all();
    }

    /** Must run on the leader of the coordination group; each data group routes its request to its own leader. */
    @Override
    public Map<String, Long> startFullChecks() {
        var request = Request.unkeyed(new SessionCommand.VerifyReplicas(false));
        var ids = new LinkedHashMap<String, Long>();
        ids.put(LocalGroups.COORDINATION, coordination.submit(request).sequence());
        for (var group : dataGroups.groups()) {
            ids.put(group.name(), group.submit(request).sequence());
        }
        return ids;
    }
}

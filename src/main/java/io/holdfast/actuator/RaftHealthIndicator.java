package io.holdfast.actuator;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.cluster.ReplicaVerification;
import java.util.LinkedHashMap;
import java.util.Map;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.stereotype.Component;

/**
 * Reports {@link NodeReadiness}. A spare has no groups and forwards requests, so it is ready if it knows the leader. No
 * node is ready while blocked links isolate it, or an impairment makes its requests fail.
 */
@Component
class RaftHealthIndicator implements HealthIndicator {

    private final CoordinationGroup coordinationGroup;
    private final ReplicaVerification verification;
    private final NodeReadiness readiness = new NodeReadiness();

    RaftHealthIndicator(CoordinationGroup coordinationGroup, ReplicaVerification verification) {
        this.verification = verification;
        this.coordinationGroup = coordinationGroup;
    }

    @Override
    public Health health() {
        var view = coordinationGroup.view();
        var groups = view.groups();
        boolean isSpare = coordinationGroup.isSpare();
        boolean isReady = isSpare
                ? coordinationGroup.leader() != null
                : readiness.isReady(view, verification.own(), System.nanoTime());
        var isolation = coordinationGroup.isolation();
        var health = isReady && isolation == null ? Health.up() : Health.down();
        if (isolation != null) {
            health.withDetail("isolation", isolation);
        }
        if (coordinationGroup.abstention() instanceof String abstention) {
            health.withDetail("abstention", abstention);
        }
        if (isSpare) {
            health.withDetail("spare", true);
        }
        var coordination = groups.getFirst();
        var peers = new LinkedHashMap<String, Object>();
        for (var peer : coordination.peers()) {
            var status = view.statusOf(peer.member());
            peers.put(
                    peer.member().node(),
                    status.lastContactMillis() < 0
                            ? status.state().name()
                            : status.state() + ", last contact " + status.lastContactMillis() + " ms ago");
        }
        var others = new LinkedHashMap<String, Object>();
        groups.stream().skip(1).forEach(group -> others.put(group.group(), details(group)));
        return health.withDetails(details(coordination))
                .withDetail("peers", peers)
                .withDetail("groups", others)
                .build();
    }

    private static Map<String, Object> details(RaftGroupView group) {
        var leader = group.leader();
        var details = new LinkedHashMap<String, Object>();
        details.put("role", group.role().name());
        details.put("ready", NodeReadiness.isReady(group));
        details.put("term", group.term());
        details.put("leader", leader == null ? "none" : leader.node());
        details.put("commitIndex", group.commitIndex());
        details.put("appliedIndex", group.appliedIndex());
        details.put("lag", group.isCutOff() ? "unknown: no contact with the leader" : group.lag());
        return details;
    }
}

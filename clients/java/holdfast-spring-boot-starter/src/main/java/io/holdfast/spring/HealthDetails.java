package io.holdfast.spring;

import io.holdfast.client.ClusterStatus;
import java.util.Map;

/** The details that the health indicators of Spring Boot 3 and 4 report. */
final class HealthDetails {

    static final String CHECK_FAILED = "Holdfast health check failed";

    private static final String NO_LEADER = "the cluster has no leader; check that a majority of its nodes is running";

    private HealthDetails() {}

    static Map<String, String> of(ClusterStatus cluster) {
        return cluster.hasLeader()
                ? Map.of("node", cluster.node(), "leader", cluster.leader())
                : Map.of("node", cluster.node(), "reason", NO_LEADER);
    }
}

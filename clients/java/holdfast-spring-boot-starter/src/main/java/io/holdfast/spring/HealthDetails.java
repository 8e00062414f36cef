package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.beans.factory.ObjectProvider;

/** The status and details that the health indicators of Spring Boot 3 and 4 report. */
record HealthDetails(boolean isUp, Map<String, Object> details) {

    static final String CHECK_FAILED = "Holdfast health check failed";

    private static final String NO_LEADER = "the cluster has no leader; check that a majority of its nodes is running";

    static HealthDetails of(Holdfast client, ObjectProvider<QueueListeners> listeners) {
        var cluster = client.status();
        var details = new LinkedHashMap<String, Object>();
        details.put("node", cluster.node());
        if (cluster.hasLeader()) {
            details.put("leader", cluster.leader());
        } else {
            details.put("reason", NO_LEADER);
        }
        var faults = new TreeMap<String, ListenerFault>();
        listeners.ifAvailable(registry -> faults.putAll(registry.faults(client)));
        faults.forEach((id, fault) -> details.put("listener." + id, fault.description()));
        return new HealthDetails(
                cluster.hasLeader() && faults.values().stream().noneMatch(ListenerFault::isFatal), details);
    }
}

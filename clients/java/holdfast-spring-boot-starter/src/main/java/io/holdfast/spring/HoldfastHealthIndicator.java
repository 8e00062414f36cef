package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import java.util.TreeMap;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/** Reports whether a node responds, the cluster has a leader, and no listener has been stopped by an error. */
final class HoldfastHealthIndicator extends AbstractHealthIndicator {

    private static final String NO_LEADER = "the cluster has no leader; check that a majority of its nodes is running";

    private final Holdfast holdfast;
    private final ObjectProvider<QueueListeners> listeners;

    HoldfastHealthIndicator(Holdfast holdfast, ObjectProvider<QueueListeners> listeners) {
        super("Holdfast health check failed");
        this.holdfast = holdfast;
        this.listeners = listeners;
    }

    @Override
    protected void doHealthCheck(Health.Builder health) {
        var cluster = holdfast.status();
        health.withDetail("node", cluster.node());
        if (cluster.hasLeader()) {
            health.withDetail("leader", cluster.leader());
        } else {
            health.withDetail("reason", NO_LEADER);
        }
        var faults = new TreeMap<String, ListenerFault>();
        listeners.ifAvailable(registry -> faults.putAll(registry.faults(holdfast)));
        faults.forEach((id, fault) -> health.withDetail("listener." + id, fault.description()));
        boolean isUp = cluster.hasLeader() && faults.values().stream().noneMatch(ListenerFault::isFatal);
        health.status(isUp ? Status.UP : Status.DOWN);
    }
}

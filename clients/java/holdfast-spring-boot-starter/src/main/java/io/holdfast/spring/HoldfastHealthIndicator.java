package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/** Reports whether a node responds, the cluster has a leader, and no listener has been stopped by an error. */
final class HoldfastHealthIndicator extends AbstractHealthIndicator {

    private final Holdfast holdfast;
    private final ObjectProvider<QueueListeners> listeners;

    HoldfastHealthIndicator(Holdfast holdfast, ObjectProvider<QueueListeners> listeners) {
        super(HealthDetails.CHECK_FAILED);
        this.holdfast = holdfast;
        this.listeners = listeners;
    }

    @Override
    protected void doHealthCheck(Health.Builder health) {
        var found = HealthDetails.of(holdfast, listeners);
        health.status(found.isUp() ? Status.UP : Status.DOWN).withDetails(found.details());
    }
}

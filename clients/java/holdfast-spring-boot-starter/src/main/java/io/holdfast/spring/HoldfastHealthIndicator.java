package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/** Reports whether a node responds and the cluster has a leader. */
final class HoldfastHealthIndicator extends AbstractHealthIndicator {

    private final Holdfast holdfast;

    HoldfastHealthIndicator(Holdfast holdfast) {
        super(HealthDetails.CHECK_FAILED);
        this.holdfast = holdfast;
    }

    @Override
    protected void doHealthCheck(Health.Builder health) {
        var cluster = holdfast.status();
        health.status(cluster.hasLeader() ? Status.UP : Status.DOWN).withDetails(HealthDetails.of(cluster));
    }
}

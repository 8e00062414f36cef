package io.holdfast.web;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Bounds the memory of metrics and of the history.
 *
 * @param queuesMax the number of queues that have metric series and a history of their own
 */
@ConfigurationProperties("holdfast.monitoring")
public record MonitoringProperties(@DefaultValue("100") int queuesMax) {

    private static final int QUEUES_LIMIT = 1_000;

    public MonitoringProperties {
        if (queuesMax < 1 || queuesMax > QUEUES_LIMIT) {
            throw new IllegalArgumentException(
                    "holdfast.monitoring.queues-max must be between 1 and " + QUEUES_LIMIT + ", not " + queuesMax);
        }
    }
}

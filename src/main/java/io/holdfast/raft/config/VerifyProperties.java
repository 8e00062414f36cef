package io.holdfast.raft.config;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * How a node checks its replicas against those of the others.
 *
 * @param interval the time between two full checks of a group; zero disables periodic checks
 * @param onDivergence what a node does with a replica that differs from the majority
 */
@ConfigurationProperties("holdfast.verify")
public record VerifyProperties(
        @DefaultValue("24h") Duration interval,
        @DefaultValue("rebuild") DivergenceAction onDivergence) {

    private static final Duration INTERVAL_MIN = Duration.ofSeconds(10);

    public enum DivergenceAction {
        /** Takes the replica out of service, moves the node's data to quarantine, and joins again with an empty disk. */
        REBUILD,
        /** Only takes the replica out of service. */
        REPORT
    }

    public VerifyProperties {
        if (!interval.isZero() && interval.compareTo(INTERVAL_MIN) < 0) {
            throw new ConfigurationRefusedException("holdfast.verify.interval is " + interval.toMillis()
                    + " ms; use at least 10s, with the unit, for example 24h, or 0 for no periodic full check");
        }
    }
}

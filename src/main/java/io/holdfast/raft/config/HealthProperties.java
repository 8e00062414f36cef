package io.holdfast.raft.config;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** @param onImpairment what a node does with the verdict that a node is impaired */
@ConfigurationProperties("holdfast.health")
public record HealthProperties(@DefaultValue("act") ImpairmentAction onImpairment) {

    public enum ImpairmentAction {
        /** Moves the leadership away from an impaired node, and makes it unready if its requests fail. */
        ACT,
        /** Only logs the verdict, and reports it as a finding. */
        REPORT
    }
}

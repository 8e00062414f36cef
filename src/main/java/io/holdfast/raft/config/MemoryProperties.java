package io.holdfast.raft.config;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * How a node divides its memory.
 *
 * @param statePercent how much of the maximum heap the state of all groups may take
 */
@ConfigurationProperties("holdfast.memory")
public record MemoryProperties(
        @DefaultValue("" + MemoryProperties.PERCENT_DEFAULT) int statePercent) {

    /**
     * The default share of the heap for replicated state. The rest is for the application, the log tail, requests in
     * flight and garbage collector headroom.
     */
    public static final int PERCENT_DEFAULT = 50;

    private static final int PERCENT_MAX = 80;

    public MemoryProperties {
        if (statePercent < 1 || statePercent > PERCENT_MAX) {
            throw new ConfigurationRefusedException("holdfast.memory.state-percent is " + statePercent + "; use 1 to "
                    + PERCENT_MAX + ", for example " + PERCENT_DEFAULT);
        }
    }
}

package io.holdfast.cluster;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reports this node's round trips to the other nodes, and whether its election timeout suits them. */
public interface LinkMonitor {

    /**
     * The links of one node.
     *
     * @param roundTripMillis by the name of the other node; nodes that have not been measured yet are omitted
     * @param electionTimeoutMillis the minimum election timeout in effect
     * @param advice the remedy if that timeout does not suit the round trips; null if it does
     */
    record Status(
            Map<String, Double> roundTripMillis,
            long electionTimeoutMillis,
            @Nullable String advice) {}

    Status status();
}

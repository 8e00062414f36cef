package io.holdfast.cluster.load;

import java.util.Map;

/** Provides the request rates of all Raft groups, for balancing their leaders. */
public interface GroupRates {

    /**
     * Returns the mean rates of the last minute by group name. Never blocks: it returns the last survey of the nodes,
     * and starts the next one if that is due. Empty without a recent survey; a group whose leader did not answer is
     * omitted.
     */
    Map<String, Double> requestsPerSecond();
}

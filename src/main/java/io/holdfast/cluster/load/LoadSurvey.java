package io.holdfast.cluster.load;

import io.holdfast.core.ResourceCounter;

/** Collects the load of the cluster from all nodes. */
public interface LoadSurvey {

    /** Queries all nodes in parallel, and waits for them for a short time. */
    LoadReport report();

    /** The counter for requests that this node serves without a log entry. */
    ResourceCounter counter();
}

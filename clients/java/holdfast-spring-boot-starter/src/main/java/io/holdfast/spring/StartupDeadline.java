package io.holdfast.spring;

import io.holdfast.client.ClusterUnavailableException;
import io.holdfast.client.OutcomeUnknownException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets the steps of one startup share a request limit: once a step has timed out, the others are left for later. */
final class StartupDeadline {

    private static final Logger LOG = LoggerFactory.getLogger(StartupDeadline.class);

    private volatile boolean isOver;

    /** Runs a step that is repeated on first use if the cluster is unavailable now. */
    void attempt(Runnable step) {
        if (isOver) {
            return;
        }
        try {
            step.run();
        } catch (ClusterUnavailableException | OutcomeUnknownException e) {
            isOver = true;
            LOG.warn("The cluster is unavailable; queues and subscriptions will be created later: {}", e.getMessage());
        }
    }
}

package io.holdfast.raft.group;

import io.holdfast.cluster.ClusterException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one of the periodic checks that share a thread, so that its failure does not prevent the others. */
public final class IsolatedCheck {

    private static final Logger LOG = LoggerFactory.getLogger(IsolatedCheck.class);

    private IsolatedCheck() {}

    /** Runs the check and logs its failure. Does nothing once the thread has been interrupted for the shutdown. */
    public static void run(String name, Runnable check) {
        if (Thread.currentThread().isInterrupted()) {
            return;
        }
        try {
            check.run();
        } catch (RuntimeException e) {
            if (e instanceof ClusterException || Thread.currentThread().isInterrupted()) {
                LOG.debug("the periodic check '{}' was aborted: {}", name, e.getMessage());
            } else {
                LOG.warn("the periodic check '{}' failed and will be retried", name, e);
            }
        }
    }
}

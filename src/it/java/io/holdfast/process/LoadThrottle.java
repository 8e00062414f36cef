package io.holdfast.process;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Throttles clients while nodes start, so that the nodes get the CPU and are ready sooner. {@code
 * -Dholdfast.thorough=true} disables throttling, as in {@code ./holdfast prove}.
 */
final class LoadThrottle {

    /** Whether tests run with full load and all repetitions. */
    static final boolean THOROUGH = Boolean.getBoolean("holdfast.thorough") || Boolean.getBoolean("holdfast.soak");

    private static final int REQUESTS_PER_SECOND = 60;

    /** The number of workloads that share a cluster, and the request rate, in {@link SharedFault}. */
    static final int WORKLOADS = 4;

    private volatile boolean nodesStart;

    /** Throttles the clients while {@code start} runs; it must block until the nodes are ready. */
    void during(Runnable start) {
        nodesStart = true;
        try {
            start.run();
        } finally {
            nodesStart = false;
        }
    }

    /** If nodes are starting, pauses the calling client in proportion to the client and request counts. */
    void rest(int clients, int requests) {
        if (nodesStart) {
            restAlways(clients, requests);
        }
    }

    /** The pause that keeps all clients together at the target rate. */
    static void restAlways(int clients, int requests) {
        if (!THOROUGH) {
            LockSupport.parkNanos(Duration.ofSeconds((long) clients * requests).toNanos() / REQUESTS_PER_SECOND);
        }
    }
}

package io.holdfast.process;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Has clients rest while nodes start under load: these get the processors, and are ready sooner. With
 * {@code -Dholdfast.thorough=true} clients never rest, as in {@code ./holdfast prove}.
 */
final class LoadThrottle {

    /** Whether tests take the time for full load and for repetitions. */
    static final boolean THOROUGH = Boolean.getBoolean("holdfast.thorough") || Boolean.getBoolean("holdfast.soak");

    private static final int REQUESTS_A_SECOND = 60;

    /** As many share a cluster in {@link SharedFault}, each of which has a part of the rate. */
    static final int WORKLOADS = 4;

    private volatile boolean nodesStart;

    /** @param start returns when the nodes are ready */
    void during(Runnable start) {
        nodesStart = true;
        try {
            start.run();
        } finally {
            nodesStart = false;
        }
    }

    /** Has one of so many clients rest after so many requests, if nodes start now. */
    void rest(int clients, int requests) {
        if (nodesStart) {
            restAlways(clients, requests);
        }
    }

    /** As long as keeps all of them together at the rate. */
    static void restAlways(int clients, int requests) {
        if (!THOROUGH) {
            LockSupport.parkNanos(Duration.ofSeconds((long) clients * requests).toNanos() / REQUESTS_A_SECOND);
        }
    }
}

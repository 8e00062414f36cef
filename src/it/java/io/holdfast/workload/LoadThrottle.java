package io.holdfast.workload;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Throttles clients while nodes start or other workloads catch up, so that those get the CPU. {@code
 * -Dholdfast.thorough=true} disables throttling, as in {@code ./holdfast prove}.
 */
public final class LoadThrottle {

    /** Whether tests run with full load and all repetitions. */
    public static final boolean THOROUGH =
            Boolean.getBoolean("holdfast.thorough") || Boolean.getBoolean("holdfast.soak");

    private static final int REQUESTS_PER_SECOND = 60;

    /** The number of workloads that share a cluster, and the request rate, in {@link SharedFault}. */
    public static final int WORKLOADS = 4;

    private volatile CountDownLatch unthrottled = new CountDownLatch(0);

    /** Throttles the clients while the action runs. They resume as soon as it ends. */
    public void during(Runnable action) {
        unthrottled = new CountDownLatch(1);
        try {
            action.run();
        } finally {
            unthrottled.countDown();
        }
    }

    /** While throttled, pauses the calling client in proportion to the client and request counts. */
    public void rest(int clients, int requests) {
        try {
            var _ = unthrottled.await(pauseNanos(clients, requests), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    static void restAlways(int clients, int requests) {
        LockSupport.parkNanos(pauseNanos(clients, requests));
    }

    /** The pause that keeps all clients together at the target rate. */
    private static long pauseNanos(int clients, int requests) {
        return THOROUGH ? 0 : Duration.ofSeconds((long) clients * requests).toNanos() / REQUESTS_PER_SECOND;
    }
}

package io.holdfast.harness;

import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * A node's network link, shared by all its connections. The relay handles streams rather than packets, so it simulates
 * packet loss as an application sees it: the stream stalls until the segment is retransmitted.
 */
public final class Uplink {

    /** The maximum number of bytes that the relay forwards at once, so that connections share the link fairly. */
    static final int SEGMENT_BYTES = 1_448;

    /** The minimum TCP retransmission timeout on Linux. */
    private static final Duration RETRANSMISSION = Duration.ofMillis(200);

    /** The burst allowance of an idle link; without it, oversleeping would lower the rate. */
    private static final long BURST_NANOS = 5_000_000;

    private final long bitsPerSecond;
    private final double loss;
    private final Random random = new Random(Long.getLong("seed", 33));
    private long freeNanos = System.nanoTime();

    private Uplink(long bitsPerSecond, double loss) {
        this.bitsPerSecond = bitsPerSecond;
        this.loss = loss;
    }

    public static Uplink ofMegabits(int megabits) {
        return new Uplink(megabits * 1_000_000L, 0);
    }

    /** @param share the probability of loss for each transmission of a segment */
    static Uplink losing(double share) {
        return new Uplink(Long.MAX_VALUE, share);
    }

    /** Blocks for the time that it takes to transmit a segment of this size. */
    void transmit(int bytes) throws InterruptedException {
        Thread.sleep(reserve(bytes));
    }

    private synchronized Duration reserve(int bytes) {
        long now = System.nanoTime();
        freeNanos = Math.max(freeNanos, now - BURST_NANOS) + TimeUnit.SECONDS.toNanos(8L * bytes) / bitsPerSecond;
        var wait = Duration.ofNanos(freeNanos - now);
        for (var timeout = RETRANSMISSION; random.nextDouble() < loss; timeout = timeout.multipliedBy(2)) {
            wait = wait.plus(timeout);
        }
        return wait;
    }
}

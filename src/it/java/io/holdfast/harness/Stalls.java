package io.holdfast.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures scheduling delay: a thread does one millisecond of work every {@value #REST_MILLIS} ms, and records how
 * late it finishes. Any sequence of steps that runs at the same time suffers a similar delay.
 */
public final class Stalls implements AutoCloseable {

    private static final long REST_MILLIS = 10;
    private static final long REST_NANOS = REST_MILLIS * 1_000_000;
    private static final long WORK_NANOS = 1_000_000;

    /** Shorter delays are within timer precision. */
    private static final long LATE_NANOS_MIN = 1_000_000;

    /** The minimum election timeout less the heartbeat interval. */
    private static final Duration ELECTION_MARGIN = Duration.ofMillis(250);

    private record Stall(ServiceGap during, long lostNanos) {}

    private final ThreadMXBean processors = ManagementFactory.getThreadMXBean();
    private final Queue<Stall> stalls = new ConcurrentLinkedQueue<>();
    private final Thread thread = Thread.ofPlatform().daemon().name("stalls").start(this::run);
    private volatile boolean stopping;

    private void run() {
        while (!stopping) {
            long begun = System.nanoTime();
            LockSupport.parkNanos(REST_NANOS);
            long worked = work();
            long now = System.nanoTime();
            long late = now - begun - REST_NANOS - worked;
            if (late > LATE_NANOS_MIN) {
                stalls.add(new Stall(new ServiceGap(begun, now), late));
            }
        }
    }

    private long work() {
        long begun = processors.getCurrentThreadCpuTime();
        long worked = 0;
        while (worked < WORK_NANOS) {
            Thread.onSpinWait();
            worked = processors.getCurrentThreadCpuTime() - begun;
        }
        return worked;
    }

    /** The longest single stall within this interval. */
    public Duration worst(ServiceGap time) {
        return Duration.ofNanos(stalls.stream()
                .mapToLong(stall -> lostWithin(time, stall))
                .max()
                .orElse(0));
    }

    /**
     * Runs assertions that hold only without an election. If they fail after a stall that can cause one with the default
     * timeouts, the test is reported as skipped, so call this last.
     */
    public static void assertOrSkip(Duration worstStall, Runnable assertions) {
        assertOrSkip(worstStall, ELECTION_MARGIN, assertions);
    }

    /** @param margin the shortest stall that makes a failure inconclusive */
    public static void assertOrSkip(Duration worstStall, Duration margin, Runnable assertions) {
        try {
            assertions.run();
        } catch (AssertionError e) {
            assumeTrue(
                    worstStall.compareTo(margin) < 0,
                    "inconclusive, because the machine stalled for %d ms: %s"
                            .formatted(worstStall.toMillis(), e.getMessage()));
            throw e;
        }
    }

    private static long lostWithin(ServiceGap time, Stall stall) {
        long from = Math.max(stall.during().fromNanos(), time.fromNanos());
        long to = Math.min(stall.during().toNanos(), time.toNanos());
        return Math.max(0, Math.min(stall.lostNanos(), to - from));
    }

    @Override
    public void close() {
        stopping = true;
        LockSupport.unpark(thread);
    }
}

package io.holdfast.cli.local;

import java.io.IOException;
import java.time.Duration;

/** Measures the time since its creation, with a monotonic clock. */
final class Stopwatch {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final long begun = System.nanoTime();

    /** A condition that depends on files or processes. */
    interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    /** Returns whether the condition came to hold within the timeout. */
    static boolean await(Duration timeout, Condition condition) throws IOException, InterruptedException {
        var stopwatch = new Stopwatch();
        while (!condition.holds()) {
            if (stopwatch.hasReached(timeout)) {
                return false;
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return true;
    }

    boolean hasReached(Duration duration) {
        return System.nanoTime() - begun >= duration.toNanos();
    }

    long seconds() {
        return Duration.ofNanos(System.nanoTime() - begun).toSeconds();
    }
}

package io.holdfast.concurrent;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Timed waits that share one timer, for requests that nearly always end in time. A timed wait of a virtual thread sets
 * its own timer and cancels it, which wakes the JDK's scheduler thread twice. Here the timer is set for the earliest
 * deadline, and a wait that ends in time leaves it alone.
 */
public final class Timeouts {

    /** Each check scans all waits, so checks are at least this far apart. A timeout can be late by this much. */
    private static final long PAUSE_NANOS = 5_000_000;

    private static final long NEVER = Long.MAX_VALUE;

    private final long origin = System.nanoTime();
    private final Map<CompletableFuture<Boolean>, Long> deadlines = new ConcurrentHashMap<>();

    /** The time of the timer's next check. It is moved earlier only after the new wait has been registered. */
    private volatile long nextCheck = NEVER;

    private @Nullable Thread timer;

    /** Waits until the future is complete, normally or not; false on timeout. */
    public boolean await(CompletableFuture<?> future, long nanos) throws InterruptedException {
        if (future.isDone() || nanos <= 0) {
            return future.isDone();
        }
        var wait = future.handle((_, _) -> true);
        long now = now();
        long deadline = now + Math.min(nanos, NEVER - now);
        deadlines.put(wait, deadline);
        try {
            if (deadline < nextCheck) {
                checkBy(deadline);
            }
            return wait.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("unexpected failure while waiting", e);
        } finally {
            deadlines.remove(wait);
        }
    }

    private synchronized void checkBy(long time) {
        if (time < nextCheck) {
            nextCheck = time;
            if (timer != null) {
                timer.interrupt();
            }
            timer = Thread.ofVirtual().name("timeouts").start(() -> checkAt(time));
        }
    }

    private void checkAt(long time) {
        try {
            Thread.sleep(Duration.ofNanos(time - now()));
        } catch (InterruptedException _) {
            return; // an earlier timer has replaced this one
        }
        synchronized (this) {
            nextCheck = NEVER;
        }
        long now = now();
        long earliest = NEVER;
        for (var wait : deadlines.entrySet()) {
            if (wait.getValue() <= now) {
                wait.getKey().complete(false);
            } else {
                earliest = Math.min(earliest, wait.getValue());
            }
        }
        checkBy(Math.max(earliest, now + PAUSE_NANOS));
    }

    private long now() {
        return System.nanoTime() - origin;
    }
}

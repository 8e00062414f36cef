package io.holdfast.cluster;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Timed waits that share one timer, for requests that nearly always end in time. A timed wait of a virtual thread sets a timer
 * of its own and cancels it, which wakes the JDK's scheduler thread twice. Here one thread sleeps until the earliest deadline, and
 * a wait that ends in time does not disturb it.
 */
public final class Timeouts {

    /** Each check visits all waits, so there is a pause after it. A wait can time out late by as much. */
    private static final long PAUSE_NANOS = 5_000_000;

    private static final long NEVER = Long.MAX_VALUE;
    private static final long ORIGIN = System.nanoTime();
    private static final Map<CompletableFuture<Boolean>, Long> DEADLINES = new ConcurrentHashMap<>();

    /** No wait times out before this. Lowered after a wait was added. */
    private static final AtomicLong NEXT_CHECK = new AtomicLong(NEVER);

    private static final Thread TIMER =
            Thread.ofPlatform().daemon().name("timeouts").start(Timeouts::run);

    private Timeouts() {}

    /** Waits until the future is complete, normally or not; false if it is not within the time. */
    public static boolean await(CompletableFuture<?> future, long nanos) throws InterruptedException {
        if (future.isDone() || nanos <= 0) {
            return future.isDone();
        }
        var wait = future.handle((_, _) -> true);
        long now = now();
        long deadline = now + Math.min(nanos, NEVER - now);
        DEADLINES.put(wait, deadline);
        try {
            if (checkBy(deadline)) {
                LockSupport.unpark(TIMER);
            }
            return wait.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("a wait cannot fail", e);
        } finally {
            DEADLINES.remove(wait);
        }
    }

    /** Returns whether the next check had to be brought forward. */
    private static boolean checkBy(long deadline) {
        return deadline < NEXT_CHECK.get() && deadline < NEXT_CHECK.getAndAccumulate(deadline, Math::min);
    }

    private static void run() {
        while (true) {
            long left = NEXT_CHECK.get() - now();
            if (left <= 0) {
                check();
            }
            LockSupport.parkNanos(left <= 0 ? PAUSE_NANOS : left);
        }
    }

    private static void check() {
        NEXT_CHECK.set(NEVER);
        long now = now();
        DEADLINES.forEach((wait, deadline) -> {
            if (deadline <= now) {
                wait.complete(false);
            } else {
                var unused = checkBy(deadline);
            }
        });
    }

    private static long now() {
        return System.nanoTime() - ORIGIN;
    }
}

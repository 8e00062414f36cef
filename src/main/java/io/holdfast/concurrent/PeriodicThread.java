package io.holdfast.concurrent;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks one at a time, and sleeps until the next is due. The thread exists while it has tasks. It is a platform
 * thread, because each sleep of a virtual thread wakes three others.
 */
final class PeriodicThread {

    private static final long NEVER = Long.MAX_VALUE;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final String name;

    /** Random, so that the threads of a node do not all wake up at once. */
    private final long originNanos =
            System.nanoTime() - ThreadLocalRandom.current().nextLong(1_000_000_000);

    /** When each task is due, in nanoseconds since the origin. */
    private final Map<PeriodicTask, Long> deadlines = new HashMap<>();

    private @Nullable Thread thread;
    private @Nullable PeriodicTask running;

    PeriodicThread(String name) {
        this.name = name;
    }

    /**
     * The time of the next round of a task. Multiples of the period let tasks share a wake-up. Missed rounds are skipped,
     * and at least half a period passes, so that the responses to one round can arrive before the next.
     */
    long nextMultipleNanos(Duration period) {
        long nanos = period.toNanos();
        return originNanos + Math.ceilDiv(elapsedNanos() + nanos / 2, nanos) * nanos;
    }

    synchronized void add(PeriodicTask task, long dueNanos) {
        deadlines.put(task, dueNanos - originNanos);
        if (thread == null) {
            thread = PlatformThreads.start(name, this::run);
        }
        notifyAll();
    }

    /** Moves the task's next round to this time, unless it is due earlier or has been removed. */
    synchronized void advance(PeriodicTask task, long dueNanos) {
        var deadline = deadlines.get(task);
        if (deadline != null && dueNanos - originNanos < deadline) {
            add(task, dueNanos);
        }
    }

    synchronized void remove(PeriodicTask task) {
        deadlines.remove(task);
        notifyAll();
    }

    synchronized void interrupt(PeriodicTask task) {
        if (thread != null && task.equals(running)) {
            thread.interrupt();
        }
    }

    synchronized boolean contains(PeriodicTask task) {
        return deadlines.containsKey(task);
    }

    private void run() {
        while (true) {
            try {
                var task = awaitNext();
                if (task == null) {
                    return;
                }
                advance(task, task.runRound());
            } catch (OutOfMemoryError _) {
                // Even logging a failed round and scheduling the next one need memory.
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    /** Returns null if no task is left. */
    private synchronized @Nullable PeriodicTask awaitNext() {
        if (running != null) {
            // After an error, the task has no next round yet.
            deadlines.replace(running, NEVER, elapsedNanos());
            running = null;
        }
        while (!deadlines.isEmpty()) {
            var first = Collections.min(deadlines.entrySet(), PeriodicThread::compare);
            long remainingNanos = first.getValue() - elapsedNanos();
            if (remainingNanos <= 0) {
                // An interrupt was meant for the previous task.
                var _ = Thread.interrupted();
                first.setValue(NEVER);
                running = first.getKey();
                return running;
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
            } catch (InterruptedException _) {
                // The interrupt was meant for the previous task.
            }
        }
        thread = null;
        return null;
    }

    private static int compare(Map.Entry<PeriodicTask, Long> one, Map.Entry<PeriodicTask, Long> other) {
        int byTime = one.getValue().compareTo(other.getValue());
        return byTime != 0
                ? byTime
                : one.getKey().work().compareTo(other.getKey().work());
    }

    private long elapsedNanos() {
        return System.nanoTime() - originNanos;
    }
}

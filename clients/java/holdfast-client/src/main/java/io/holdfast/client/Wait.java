package io.holdfast.client;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The deadline of a call, and whether an interrupt ends it.
 *
 * @param nanos the time allowed. Zero means that the call does not wait for other clients; its requests are then limited
 *     only by the request limit
 */
record Wait(long beginNanos, long nanos, boolean isInterruptible) {

    /** Longer waits are cut to this, so that arithmetic in nanoseconds cannot overflow. */
    static final Duration FOREVER = Duration.ofDays(10_000);

    static final Wait NONE = uninterruptible(Duration.ZERO);

    /** A blocking call that declares {@link InterruptedException}. */
    interface Call<T> {
        T call() throws InterruptedException;
    }

    static Wait of(Duration time) {
        return new Wait(System.nanoTime(), clamp(time), true);
    }

    static Wait uninterruptible(Duration time) {
        return new Wait(System.nanoTime(), clamp(time), false);
    }

    /** Null stands for no limit. */
    private static long clamp(Duration time) {
        if (time == null || time.compareTo(FOREVER) > 0) {
            return FOREVER.toNanos();
        }
        return time.isNegative() ? 0 : time.toNanos();
    }

    /** Makes a call whose waits are all uninterruptible. */
    static <T> T uninterruptibly(Call<T> call) {
        try {
            return call.call();
        } catch (InterruptedException e) {
            throw new AssertionError("an uninterruptible wait was interrupted", e);
        }
    }

    boolean isZero() {
        return nanos == 0;
    }

    /** Returns the time until the deadline, which is negative after it. */
    long remainingNanos() {
        return nanos - (System.nanoTime() - beginNanos);
    }

    /** Returns the time until the deadline, rounded up to milliseconds, between zero and the given maximum. */
    Duration remaining(Duration max) {
        return Duration.ofMillis(Math.max(0, Math.min((remainingNanos() + 999_999) / 1_000_000, max.toMillis())));
    }

    boolean isOver() {
        return remainingNanos() <= 0;
    }

    /** Shortens a timeout so that it ends no later than the grace period after the deadline. */
    long cap(long timeoutNanos, long graceNanos) {
        return isZero() ? timeoutNanos : Math.min(timeoutNanos, remainingNanos() + graceNanos);
    }

    void checkInterrupt() throws InterruptedException {
        if (isInterruptible && Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    /** Waits for a future to complete in any way, and returns whether it did. The deadline does not apply. */
    boolean await(Future<?> future, long timeoutNanos) throws InterruptedException {
        long end = System.nanoTime() + timeoutNanos;
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    future.get(end - System.nanoTime(), TimeUnit.NANOSECONDS);
                    return true;
                } catch (ExecutionException | TimeoutException e) {
                    return future.isDone();
                } catch (InterruptedException e) {
                    if (isInterruptible) {
                        throw e;
                    }
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}

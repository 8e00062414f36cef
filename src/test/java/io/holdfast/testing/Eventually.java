package io.holdfast.testing;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for an asynchronous condition, with a timeout that is long enough for a busy machine. */
public final class Eventually {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private Eventually() {}

    public static void until(BooleanSupplier condition) {
        until(condition, () -> "the condition is still false");
    }

    /** Polls the condition, and fails with the given description if it is still false after the timeout. */
    public static void until(BooleanSupplier condition, Supplier<String> failure) {
        until(POLL_INTERVAL, condition, failure);
    }

    /** Polls at the given interval, for a condition that is expensive and takes seconds to become true. */
    public static void until(Duration interval, BooleanSupplier condition, Supplier<String> failure) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("timed out after " + TIMEOUT.toSeconds() + " s: " + failure.get());
            }
            try {
                Thread.sleep(interval);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted: " + failure.get(), e);
            }
        }
    }

    public static void until(BooleanSupplier condition, String failure) {
        until(condition, () -> failure);
    }
}

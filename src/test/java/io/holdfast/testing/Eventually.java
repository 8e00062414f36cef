package io.holdfast.testing;

import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Waits for an asynchronous condition, with a timeout that is long enough for a busy machine. */
public final class Eventually {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    /** While a value stays the same, its polls become rarer, because they take CPU time from the nodes. */
    private static final Duration BACKOFF_MIN = Duration.ofMillis(20);

    private static final Duration BACKOFF_MAX = Duration.ofMillis(100);
    private static final int POLLS_PER_WAIT = 20;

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
        poll(TIMEOUT, interval, interval, condition::getAsBoolean, Boolean::booleanValue, _ -> ": " + failure.get());
    }

    public static void until(BooleanSupplier condition, String failure) {
        until(condition, () -> failure);
    }

    /** Polls a value until it is the wanted one, and returns it. On timeout, fails with the last value seen. */
    public static <T> T until(Duration limit, String wanted, Supplier<T> value, Predicate<? super T> isWanted) {
        return poll(
                limit, BACKOFF_MIN, BACKOFF_MAX, value, isWanted, seen -> " for " + wanted + "; last seen: " + seen);
    }

    /** Polls a condition that may throw a checked exception, which ends the wait. */
    public static void within(Duration limit, Callable<Boolean> condition) {
        Supplier<Boolean> unchecked = () -> {
            try {
                return condition.call();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        };
        poll(limit, BACKOFF_MAX, BACKOFF_MAX, unchecked, Boolean::booleanValue, _ -> " for a condition");
    }

    private static <T> T poll(
            Duration limit,
            Duration pauseMin,
            Duration pauseMax,
            Supplier<T> value,
            Predicate<? super T> isWanted,
            Function<T, String> failure) {
        long startNanos = System.nanoTime();
        long changeNanos = startNanos;
        T last = null;
        while (true) {
            var seen = value.get();
            if (isWanted.test(seen)) {
                return seen;
            }
            long now = System.nanoTime();
            if (now - startNanos > limit.toNanos()) {
                throw new AssertionError(
                        "waited " + limit.toString().substring(2).toLowerCase(Locale.ROOT) + failure.apply(seen));
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("interrupted while waiting" + failure.apply(seen));
            }
            if (!Objects.equals(seen, last)) {
                last = seen;
                changeNanos = now;
            }
            LockSupport.parkNanos(
                    Math.clamp((now - changeNanos) / POLLS_PER_WAIT, pauseMin.toNanos(), pauseMax.toNanos()));
        }
    }
}

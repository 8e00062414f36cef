package io.holdfast.harness;

import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Polls until a condition holds; on timeout, fails with the last value seen. */
public final class Await {

    /** Back off, because polling takes CPU time from the nodes. */
    private static final Duration POLL_INTERVAL_MIN = Duration.ofMillis(20);

    private static final Duration POLL_INTERVAL_MAX = Duration.ofMillis(100);
    private static final int POLLS_PER_WAIT = 20;

    private Await() {}

    public static <T> T until(Duration limit, String wanted, Supplier<T> look, Predicate<? super T> isWanted) {
        long begunNanos = System.nanoTime();
        long changedNanos = begunNanos;
        T last = null;
        while (true) {
            var seen = look.get();
            if (isWanted.test(seen)) {
                return seen;
            }
            long now = System.nanoTime();
            if (now - begunNanos > limit.toNanos()) {
                throw new AssertionError("waited %s for %s; last seen: %s".formatted(readable(limit), wanted, seen));
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("interrupted while waiting for " + wanted);
            }
            if (!Objects.equals(seen, last)) {
                last = seen;
                changedNanos = now;
            }
            LockSupport.parkNanos(Math.clamp(
                    (now - changedNanos) / POLLS_PER_WAIT, POLL_INTERVAL_MIN.toNanos(), POLL_INTERVAL_MAX.toNanos()));
        }
    }

    private static String readable(Duration limit) {
        return limit.toString().substring(2).toLowerCase(Locale.ROOT);
    }
}

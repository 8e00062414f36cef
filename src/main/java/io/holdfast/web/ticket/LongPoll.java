package io.holdfast.web.ticket;

import io.holdfast.web.routing.RequestOrigin;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Predicate;

/** Holds a request only while its client is connected, so that a cancelled request soon stops counting towards limits. */
public final class LongPoll {

    /** Each step reads the awaited state again, which adds up for thousands of idle requests. */
    static final Duration STEP = Duration.ofSeconds(5);

    private LongPoll() {}

    /**
     * Waits in steps, between which it checks the connection of the current request.
     *
     * @param wait waits for a result for at most the given time
     * @param isPending whether a result calls for another step
     * @return the result of the last step
     */
    public static <T> T await(Duration timeout, Function<Duration, T> wait, Predicate<T> isPending) {
        var origin = RequestOrigin.current();
        return inSteps(timeout, STEP, wait, result -> isPending.test(result) && origin.isConnectionOpen());
    }

    /** Repeats a wait until the timeout, for as long as {@code continues} accepts its result. */
    static <T> T inSteps(Duration timeout, Duration step, Function<Duration, T> wait, Predicate<T> continues) {
        long end = System.nanoTime() + timeout.toNanos();
        while (true) {
            long start = System.nanoTime();
            long nanos = Math.clamp(end - start, 0, step.toNanos());
            var result = wait.apply(Duration.ofNanos(nanos));
            long now = System.nanoTime();
            // An early return means a result, or that the wait cannot continue, as when the node is stopping.
            if (now - end >= 0 || now - start < nanos || !continues.test(result)) {
                return result;
            }
        }
    }
}

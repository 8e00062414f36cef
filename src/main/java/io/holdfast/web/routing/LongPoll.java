package io.holdfast.web.routing;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/** Holds a request only while its client is connected, so that a cancelled request soon stops counting towards limits. */
public final class LongPoll {

    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private LongPoll() {}

    /**
     * Waits in steps, between which it checks the client of the current request.
     *
     * @param wait waits for a result for at most the given time
     * @param isPending whether a result calls for another step
     * @return the result of the last step
     */
    public static <T> T await(Duration timeout, Function<Duration, T> wait, Predicate<T> isPending) {
        long end = System.nanoTime() + timeout.toNanos();
        while (true) {
            long start = System.nanoTime();
            long step = Math.clamp(end - start, 0, PROBE_NANOS);
            var result = wait.apply(Duration.ofNanos(step));
            long now = System.nanoTime();
            // An early return without a result means that the node is stopping.
            if (!isPending.test(result)
                    || now - end >= 0
                    || now - start < step
                    || !RequestOrigin.current().isConnected()) {
                return result;
            }
        }
    }
}

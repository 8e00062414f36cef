package io.holdfast.spring;

import io.holdfast.client.MessageQueue;
import io.holdfast.client.Prefetcher;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A {@link QueueListener} method with its effective settings.
 *
 * @param queue empty for a temporary subscription
 */
record ListenerEndpoint(
        String id,
        String queue,
        List<ScheduleDeclaration> schedules,
        Function<StartupDeadline, ListenerSource.Direct> sources,
        int concurrency,
        int batch,
        int prefetch,
        @Nullable Duration timeout,
        ListenerMethod method) {

    ListenerEndpoint {
        if (concurrency < 1) {
            throw new IllegalStateException(
                    "the concurrency of " + method + " must be at least 1, but is " + concurrency);
        }
        if (timeout != null && (timeout.isNegative() || timeout.isZero())) {
            throw new IllegalStateException("the timeout of " + method + " must be positive; omit it for no limit");
        }
        if (batch < 1 || batch > MessageQueue.BATCH_MAX) {
            throw new IllegalStateException("the batch size of " + method + " must be from 1 to "
                    + MessageQueue.BATCH_MAX + ", but is " + batch);
        }
        if (prefetch != 0 && (prefetch < batch || prefetch > Prefetcher.MESSAGES_MAX)) {
            throw new IllegalStateException("the prefetch of " + method + " must be 0 or from " + batch
                    + (batch > 1 ? " (one batch)" : "") + " to " + Prefetcher.MESSAGES_MAX + ", but is " + prefetch);
        }
    }

    /** Returns the source for one start of the listener. */
    ListenerSource open(StartupDeadline deadline) {
        var source = sources.apply(deadline);
        return prefetch == 0 ? source : new PrefetchingSource(source, prefetch, concurrency);
    }
}

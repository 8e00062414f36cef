package io.holdfast.cache.service;

import io.holdfast.cache.CacheQuery.OfPrefix;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Serves requests for the view of a prefix, which may wait for a change. */
@Component
public final class ViewRequests {

    /** How often to check whether a waiting client is still connected. */
    private static final long PROBE_NANOS = Duration.ofSeconds(1).toNanos();

    private final CacheRouter cacheRouter;
    private final PrefixWatches watches;
    private final WaiterLimit waiters;

    ViewRequests(CacheRouter cacheRouter, PrefixWatches watches, WaiterLimit waiters) {
        this.cacheRouter = cacheRouter;
        this.watches = watches;
        this.waiters = waiters;
    }

    /**
     * Returns the view as soon as its state differs from {@code after}, or when the wait ends.
     *
     * @param client whether the client is still connected
     */
    public PrefixView read(String cache, String prefix, @Nullable String after, Duration wait, BooleanSupplier client) {
        var query = new OfPrefix(cacheRouter.cache(cache).cache(), prefix);
        var changed = after != null && wait.isPositive()
                ? waiters.admit(() -> await(watches.join(query, after), wait, client))
                : null;
        try {
            // A node that is cut off receives no events, so only another read proves that nothing has changed.
            return (changed == null || changed.isCancelled() ? watches.join(query, null) : changed).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Returns the result when it is complete, or cancels it. */
    private static CompletableFuture<PrefixView> await(
            CompletableFuture<PrefixView> result, Duration wait, BooleanSupplier client) throws InterruptedException {
        var done = new CountDownLatch(1);
        var unused = result.whenComplete((_, _) -> done.countDown());
        long deadline = System.nanoTime() + wait.toNanos();
        try {
            long left = wait.toNanos();
            while (left > 0
                    && !done.await(Math.min(left, PROBE_NANOS), TimeUnit.NANOSECONDS)
                    && client.getAsBoolean()) {
                left = deadline - System.nanoTime();
            }
            return result;
        } finally {
            result.cancel(false);
        }
    }
}

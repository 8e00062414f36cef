package io.holdfast.spring;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the writes of threads that must not block in the background. Writes to one slot keep their order, and other operations
 * can wait for them, so a process always sees its own writes.
 */
final class CacheWriteQueue {

    private static final Logger LOG = LoggerFactory.getLogger(HoldfastCache.class);
    private static final int MAX_QUEUED_VALUES = 1000;

    private final String cacheName;
    private final Executor executor;
    private final AtomicInteger size = new AtomicInteger();

    // Guarded by this, which is never held while blocking. The futures never complete exceptionally.
    private final Map<String, CompletableFuture<Void>> lastWrites = new HashMap<>();
    private CompletableFuture<Void> lastClear = CompletableFuture.completedFuture(null);

    CacheWriteQueue(String cacheName, Executor executor) {
        this.cacheName = cacheName;
        this.executor = executor;
    }

    /** Tests whether further values should be dropped to bound memory. Evictions are never dropped. */
    boolean isFull() {
        return size.get() >= MAX_QUEUED_VALUES;
    }

    /** Returns a future that completes when the queued writes that affect a slot have finished. */
    synchronized CompletableFuture<Void> pending(String slot) {
        return lastWrites.getOrDefault(slot, lastClear);
    }

    /** Returns a future that completes when all queued writes have finished. */
    synchronized CompletableFuture<Void> pending() {
        return CompletableFuture.allOf(Stream.concat(Stream.of(lastClear), lastWrites.values().stream())
                .toArray(CompletableFuture<?>[]::new));
    }

    synchronized void add(String slot, Runnable write) {
        var done = runAfter(pending(slot), write);
        lastWrites.put(slot, done);
        done.thenRun(() -> remove(slot, done));
    }

    synchronized void addClear(Runnable clear) {
        lastClear = runAfter(pending(), clear);
        lastWrites.clear();
    }

    private synchronized void remove(String slot, CompletableFuture<Void> done) {
        lastWrites.remove(slot, done);
    }

    private CompletableFuture<Void> runAfter(CompletableFuture<Void> previous, Runnable write) {
        size.incrementAndGet();
        return previous.thenRunAsync(write, executor).handle((unused, failure) -> {
            size.decrementAndGet();
            if (failure != null) {
                LOG.error(
                        "Cache {} may be stale because a background write failed: {}", cacheName, failure.getMessage());
            }
            return null;
        });
    }
}

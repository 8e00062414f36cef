package io.holdfast.cache.redis;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.access.BackingStore;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.RequestOutcomes;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Looks entries up in Redis, on a few platform threads: the Redis client blocks in ways that would pin the carriers of
 * virtual threads.
 */
final class RedisBackingStore implements BackingStore, AutoCloseable {

    private static final int THREADS = 8;
    private static final String LOOKUP = "redis-lookup";

    /** Counters of the lookups on this node. */
    record Count(AtomicLong found, AtomicLong missing, AtomicLong failed) {}

    /** How long a failed lookup is reported if no other follows it. */
    private static final long FAILURE_NANOS = Duration.ofSeconds(30).toNanos();

    private record Failure(WriteBackFailure cause, long nanos) {}

    private final CoordinationGroup coordinationGroup;
    private final RedisStore store;
    private final RequestOutcomes outcomes;
    private final ExecutorService threads = Executors.newFixedThreadPool(
            THREADS, Thread.ofPlatform().daemon().name("cache-look-up-", 0).factory());
    private final Count count = new Count(new AtomicLong(), new AtomicLong(), new AtomicLong());
    private volatile @Nullable Failure lastFailure;

    RedisBackingStore(CoordinationGroup coordinationGroup, RedisStore store, RequestOutcomes outcomes) {
        this.coordinationGroup = coordinationGroup;
        this.store = store;
        this.outcomes = outcomes;
    }

    Count count() {
        return count;
    }

    /** Why the latest lookup of this node failed, if it did so recently. */
    WriteBackFailure lookupFailure() {
        var last = lastFailure;
        return last == null || System.nanoTime() - last.nanos() > FAILURE_NANOS ? WriteBackFailure.NONE : last.cause();
    }

    @Override
    public boolean isThere() {
        return true;
    }

    @Override
    public boolean isCluster() {
        return CompletableFuture.supplyAsync(store::isCluster, threads)
                .exceptionally(_ -> false)
                .join();
    }

    @Override
    public @Nullable Stored read(Location location, CacheKey key) {
        if (location.mark().run().isEmpty()) {
            // Nothing has ever been written to the store.
            return null;
        }
        var keys = store.keys(coordinationGroup.view().clusterId());
        var space = new KeySpace(
                location.group(), key.cache(), location.birth(), location.mark().epoch());
        var stored = ask(() -> store.read(keys, space, location.mark(), key.key()));
        lastFailure = null;
        outcomes.served(LOOKUP);
        (stored == null ? count.missing() : count.found()).incrementAndGet();
        return stored;
    }

    private @Nullable Stored ask(Callable<@Nullable Stored> question) {
        try {
            return threads.submit(question).get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failed("interrupted", e);
        } catch (RejectedExecutionException e) {
            throw failed("this node is stopping", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                var failure = WriteBackFailure.of(cause);
                lastFailure = new Failure(failure, System.nanoTime());
                // A refusal may concern only this key, which no other node is asked for.
                if (failure.kind() != WriteBackFailure.Kind.REFUSED) {
                    outcomes.failed(LOOKUP, "its lookups of cache entries in Redis fail");
                }
            }
            throw failed(String.valueOf(e.getCause()), e);
        }
    }

    private Unreachable failed(String why, Exception e) {
        count.failed().incrementAndGet();
        return new Unreachable(why, e);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}

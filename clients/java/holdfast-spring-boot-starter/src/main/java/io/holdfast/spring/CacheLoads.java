package io.holdfast.spring;

import io.holdfast.client.CacheEntry;
import io.holdfast.client.CacheLookup;
import io.holdfast.client.Content;
import io.holdfast.client.FillLease;
import io.holdfast.client.HoldfastException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.core.ResolvableType;

/**
 * Loads the missing values of one cache under fill leases, so that one caller in the cluster loads a value and an eviction
 * during the load prevents it from being cached.
 */
final class CacheLoads {

    private static final long MIN_POLL_MILLIS = 10;
    private static final long MAX_POLL_MILLIS = 500;

    /** The number of loads without a lease for which a caller waits before it loads the value itself. */
    private static final int SHARED_LOADS_MAX = 2;

    private static final long MIN_COMMIT_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final CacheStore store;
    private final CacheExecutors executors;

    /** The asynchronous loads in this process by slot. Each completes with its entry, or with null if it has none. */
    private final Map<String, CompletableFuture<Content>> running = new ConcurrentHashMap<>();

    /** The blocking loads in this process that have no lease, by slot. */
    private final Map<String, CompletableFuture<Void>> unleased = new ConcurrentHashMap<>();

    private record LoaderCall(String slot, Thread thread) {}

    /** A loader that reads its own key would wait for its own lease, so the inner loader runs without the cache. */
    private final Set<LoaderCall> loaderCalls = ConcurrentHashMap.newKeySet();

    CacheLoads(CacheStore store, CacheExecutors executors) {
        this.store = store;
        this.executors = executors;
    }

    /**
     * Returns the cached or loaded value. An unusable entry is discarded once; if it reappears, the cache is bypassed.
     *
     * @param withoutLease returns the cached or loaded value if the slot has a placeholder, or the value must not be shared
     */
    Object get(CacheKey key, ResolvableType type, Supplier<?> loader, Supplier<?> withoutLease) {
        if (isNested(key)) {
            return loader.get();
        }
        var load = new BlockingLoad(key, () -> call(key, loader));
        for (boolean mayDiscard = true; ; mayDiscard = false) {
            var entry = load.run();
            if (load.isLoaded) {
                return load.value;
            }
            var hit = store.format.decode(key, entry, type);
            if (hit != null) {
                store.hits.increment();
                return hit.get();
            }
            // Discarding a placeholder would void the loads of others, whose next one would void this lease, and so on.
            if (load.isBypassed || CacheEntryFormat.isPlaceholder(entry)) {
                return withoutLease.get();
            }
            if (!mayDiscard) {
                store.misses.increment();
                return loader.get();
            }
            store.discard(key, entry);
        }
    }

    /**
     * Returns the cached or loaded value without a fill lease, so only the callers in this process share the load. If the
     * value awaits a commit, they wait for that at most as long as the load has taken, because it may depend on them.
     *
     * @param read returns the cached value, or null
     * @param load loads and stores the value
     * @param stored returns a future that completes when the value of the calling thread's load is stored or discarded
     */
    Object getWithoutLease(
            CacheKey key, Supplier<ValueWrapper> read, Supplier<?> load, Supplier<CompletableFuture<?>> stored) {
        for (int waits = 0; waits < SHARED_LOADS_MAX && !isNested(key); waits++) {
            var hit = read.get();
            if (hit != null) {
                store.hits.increment();
                return hit.get();
            }
            var own = new CompletableFuture<Void>();
            var other = unleased.putIfAbsent(key.slot(), own);
            if (other != null) {
                other.join();
                unleased.remove(key.slot(), other);
                continue;
            }
            own.completeOnTimeout(null, CacheStore.PLACEHOLDER_TTL.toSeconds(), TimeUnit.SECONDS)
                    .thenRun(() -> unleased.remove(key.slot(), own));
            long begin = System.nanoTime();
            try {
                return call(key, load);
            } finally {
                stored.get().thenRun(() -> own.complete(null));
                own.completeOnTimeout(
                        null, Math.max(System.nanoTime() - begin, MIN_COMMIT_WAIT_NANOS), TimeUnit.NANOSECONDS);
            }
        }
        return load.get();
    }

    /** Like {@link #get}, but occupies no thread while the value is being loaded. */
    CompletableFuture<Object> retrieve(
            CacheKey key, ResolvableType type, Supplier<? extends CompletableFuture<?>> loader) {
        if (isNested(key)) {
            return loader.get().thenApply(value -> value);
        }
        var load = new AsyncLoad(key, type, () -> call(key, loader));
        load.poll(CompletableFuture.completedFuture(null));
        return load.result;
    }

    private boolean isNested(CacheKey key) {
        return loaderCalls.contains(new LoaderCall(key.slot(), Thread.currentThread()));
    }

    private <T> T call(CacheKey key, Supplier<T> loader) {
        var call = new LoaderCall(key.slot(), Thread.currentThread());
        loaderCalls.add(call);
        try {
            return loader.get();
        } finally {
            loaderCalls.remove(call);
        }
    }

    /** Makes the client release the fill lease without writing. */
    private static final class UncacheableException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final class BlockingLoad {

        private final CacheKey key;
        private final Supplier<?> loader;
        private boolean isBypassed;
        private boolean isLoaded;
        private boolean isUncacheable;
        private Object value;

        BlockingLoad(CacheKey key, Supplier<?> loader) {
            this.key = key;
            this.loader = loader;
        }

        /** Returns the entry found or loads the value. */
        Content run() {
            try {
                var entry = store.getOrLoad(key, this::load);
                if (isLoaded && !isUncacheable) {
                    store.puts.increment();
                }
                return entry;
            } catch (UncacheableException e) {
                return null;
            }
        }

        private Content load() {
            if (!store.mayCache(key, EarlierReads.startNanos())) {
                isBypassed = true;
                throw new UncacheableException();
            }
            store.misses.increment();
            value = loader.get();
            isLoaded = true;
            var content = store.format.encode(key, value);
            if (content == null) {
                isUncacheable = true;
                throw new UncacheableException();
            }
            return content;
        }
    }

    /** The steps of an asynchronous load run one after another, on changing threads. */
    private final class AsyncLoad {

        private final CompletableFuture<Object> result = new CompletableFuture<>();
        private final CacheKey key;
        private final ResolvableType type;
        private final Supplier<? extends CompletableFuture<?>> loader;

        /** The load that was running at the time of the call. Its value may be older than the call. */
        private final CompletableFuture<Content> earlier;

        /** The entry of a later load, which this caller may use even if the cache has refused it. */
        private volatile Content shared;

        private boolean mayDiscard = true;
        private long pollMillis = MIN_POLL_MILLIS;

        AsyncLoad(CacheKey key, ResolvableType type, Supplier<? extends CompletableFuture<?>> loader) {
            this.key = key;
            this.type = type;
            this.loader = loader;
            earlier = running.get(key.slot());
        }

        void poll(CompletableFuture<?> after) {
            then(after.thenApplyAsync(unused -> store.getOrLease(key), executors.requests), this::proceed);
        }

        private void proceed(CacheLookup lookup) {
            if (lookup.lease().isPresent()) {
                fill(lookup.lease().get(), lookup.entry().isPresent());
            } else if (lookup.entry().isPresent() || lookup.isAbsent()) {
                use(lookup.entry().map(CacheEntry::value).orElse(null));
            } else if (shared != null) {
                use(shared);
            } else {
                poll(nextPoll());
            }
        }

        private CompletableFuture<?> nextPoll() {
            var local = running.get(key.slot());
            pollMillis = local == null ? Math.min(2 * pollMillis, MAX_POLL_MILLIS) : MAX_POLL_MILLIS;
            var signal = local == null ? new CompletableFuture<Void>() : local.thenAccept(entry -> offer(local, entry));
            return signal.copy().completeOnTimeout(null, pollMillis, TimeUnit.MILLISECONDS);
        }

        private void offer(CompletableFuture<Content> load, Content entry) {
            if (entry != null && !load.equals(earlier)) {
                shared = entry;
            }
        }

        private void use(Content entry) {
            var hit = store.format.decode(key, entry, type);
            if (hit != null) {
                store.hits.increment();
                result.complete(hit.get());
            } else if (mayDiscard) {
                mayDiscard = false;
                poll(CompletableFuture.runAsync(() -> store.discard(key, entry), executors.requests));
            } else {
                then(load(), result::complete);
            }
        }

        private void fill(FillLease lease, boolean isRefresh) {
            lease.keepAlive();
            var ended = new CompletableFuture<Content>();
            running.put(key.slot(), ended);
            var loaded = load();
            var stored = loaded.handleAsync(
                    (value, failure) -> {
                        var entry = failure == null ? store.format.encode(key, value) : null;
                        store.fill(key, lease, entry);
                        return entry;
                    },
                    executors.requests);
            stored.whenComplete((entry, failure) -> {
                running.remove(key.slot(), ended);
                ended.complete(entry);
            });
            var filled = stored.thenCompose(unused -> loaded);
            then(
                    isRefresh ? filled.exceptionallyComposeAsync(this::fallBack, executors.requests) : filled,
                    result::complete);
        }

        private CompletableFuture<Object> fallBack(Throwable failure) {
            var hit = store.format.decode(key, readStale(), type);
            if (hit == null) {
                return CompletableFuture.failedFuture(failure);
            }
            store.format.warnOnce("returns a stale value, because its load failed", key, failure);
            return CompletableFuture.completedFuture(hit.get());
        }

        /** Reads the entry again, because it may have been replaced or evicted during the load. */
        private Content readStale() {
            try {
                var stale = store.getIncludingStale(key).filter(CacheEntry::isStale);
                return stale.map(CacheEntry::value).orElse(null);
            } catch (HoldfastException e) {
                return null; // the caller gets the exception of its loader
            }
        }

        private CompletableFuture<Object> load() {
            store.misses.increment();
            return CompletableFuture.completedFuture(null)
                    .thenCompose(unused -> loader.get().<Object>thenApply(value -> value));
        }

        private <T> void then(CompletableFuture<T> step, Consumer<? super T> next) {
            executors
                    .onCallbackThread(step)
                    .thenAcceptAsync(next, executors.callbacks)
                    .exceptionally(failure -> {
                        result.completeExceptionally(failure);
                        return null;
                    });
        }
    }
}

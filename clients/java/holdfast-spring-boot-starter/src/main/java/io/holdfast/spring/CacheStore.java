package io.holdfast.spring;

import io.holdfast.client.CacheEntry;
import io.holdfast.client.CacheLookup;
import io.holdfast.client.Content;
import io.holdfast.client.EntryOptions;
import io.holdfast.client.FillLease;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.SharedCache;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the requests of one Spring cache to the cluster. All methods that send a request block. */
final class CacheStore {

    /** Marks the entries of the starter, so that clearing needs no administrative permission and keeps other entries. */
    private static final String TAG = "spring";

    private static final Logger LOG = LoggerFactory.getLogger(HoldfastCache.class);

    private static final Duration ALLOW_RETRY = Duration.ofMinutes(5);
    private static final Duration PLACEHOLDER_TTL = Duration.ofMinutes(5);

    final SharedCache cache;
    final CacheEntryFormat format;
    final Duration requestLimit;
    final LongAdder hits = new LongAdder();
    final LongAdder misses = new LongAdder();
    final LongAdder puts = new LongAdder();

    private final Map<String, ?> settings;
    private final EntryOptions options;
    private final boolean keepsCopies;

    /** Null unless the cache is transaction-aware. */
    private final EvictionMarkers evictions;

    private volatile boolean isCreated;

    /** The time of the next attempt to allow client copies; null if none is needed. */
    private final AtomicReference<Long> allowCopiesAtNanos = new AtomicReference<>();

    /** @param initialTtl the time to live of the cache if it must be created, or null for the cluster's default */
    CacheStore(
            SharedCache cache,
            CacheEntryFormat format,
            Duration initialTtl,
            CacheOptions chosen,
            boolean isTransactionAware,
            Duration requestLimit) {
        this.requestLimit = requestLimit;
        this.cache = chosen.localCopies ? cache.withLocalCopies() : cache;
        this.format = format;
        evictions = isTransactionAware ? new EvictionMarkers(cache) : null;
        keepsCopies = chosen.localCopies;
        settings = initialTtl == null ? Map.of() : Map.of("ttl", initialTtl.toMillis() + "ms");
        var tagged = EntryOptions.defaults().tags(TAG);
        options = chosen.ttl == null ? tagged : tagged.ttl(chosen.ttl);
    }

    /** Creates the cache on first use, so that the application starts without the cluster, and again if it was deleted. */
    private <T> T call(Supplier<T> request) {
        boolean wasCreated = isCreated;
        if (!wasCreated) {
            cache.createIfMissing(settings);
            allowCopiesAtNanos.set(keepsCopies ? System.nanoTime() : null);
            isCreated = true;
        }
        allowCopiesIfDue();
        try {
            return request.get();
        } catch (HoldfastException e) {
            if (!wasCreated || !e.code().equals("cache-unknown")) {
                throw e;
            }
            isCreated = false;
            return call(request);
        }
    }

    /** A failure only costs the copies until a later attempt succeeds. */
    private void allowCopiesIfDue() {
        var due = allowCopiesAtNanos.get();
        if (due == null
                || System.nanoTime() - due < 0
                || !allowCopiesAtNanos.compareAndSet(due, System.nanoTime() + ALLOW_RETRY.toNanos())) {
            return;
        }
        try {
            cache.allowClientCopies();
            allowCopiesAtNanos.set(null);
        } catch (HoldfastException e) {
            LOG.warn(
                    "could not set clientCopies on the cache {}, which local-copies requires; retrying in {} minutes: {}",
                    cache.name(),
                    ALLOW_RETRY.toMinutes(),
                    e.getMessage());
        }
    }

    private void run(Runnable request) {
        call(() -> {
            request.run();
            return null;
        });
    }

    /** Returns the entry in the key's slot if it is fresh. */
    Optional<CacheEntry> get(CacheKey key) {
        return getIncludingStale(key).filter(entry -> !entry.isStale());
    }

    Optional<CacheEntry> getIncludingStale(CacheKey key) {
        return call(() -> cache.get(key.slot()));
    }

    /** Returns the entry in the key's slot, loading it under a fill lease if necessary; null if it is marked as absent. */
    Content getOrLoad(CacheKey key, Supplier<Content> loader) {
        return call(() -> {
            try {
                return cache.get(key.slot(), options, loader::get);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return loader.get();
            } catch (RuntimeException e) {
                throw e;
            } catch (Exception e) {
                throw new IllegalStateException("unexpected checked exception", e);
            }
        });
    }

    CacheLookup getOrLease(CacheKey key) {
        return call(() -> cache.getOrLease(key.slot()));
    }

    /** Stores a loaded value, or releases the lease if the content is null. A failure is only logged. */
    void fill(CacheKey key, FillLease lease, Content content) {
        try {
            if (content == null) {
                lease.release();
            } else if (lease.fill(content, options)) {
                puts.increment();
            }
        } catch (HoldfastException e) {
            warnNotStored(key, e);
        }
    }

    /** Deletes an unusable entry unless it has been replaced, so that the next read obtains a fill lease. */
    void discard(CacheKey key, Content unusable) {
        if (unusable == null) {
            write(key, null);
            return;
        }
        getIncludingStale(key)
                .filter(entry -> Arrays.equals(entry.value().bytes(), unusable.bytes()))
                .ifPresent(entry -> cache.delete(key.slot(), entry.version()));
    }

    /** Writes an entry. If the content is null or too large, deletes the previous entry instead. */
    void write(CacheKey key, Content content) {
        boolean isStored = content != null
                && store(key, () -> {
                    cache.put(key.slot(), content, options);
                    return true;
                });
        if (!isStored) {
            if (isTransactionAware()) {
                run(() -> evictions.beforeEviction(key));
            }
            run(() -> cache.delete(key.slot()));
        }
    }

    boolean isTransactionAware() {
        return evictions != null;
    }

    boolean mayBeEvictedSince(CacheKey key, long startNanos) {
        return call(() -> evictions.mayBeEvictedSince(key, startNanos));
    }

    boolean putIfAbsent(CacheKey key, Content content) {
        return store(key, () -> cache.putIfAbsent(key.slot(), content, options));
    }

    /** Writes a placeholder and returns its version. Any later write or eviction makes {@link #replace} fail. */
    long reserve(CacheKey key) {
        return call(() -> cache.put(key.slot(), CacheEntryFormat.PLACEHOLDER, options.ttl(PLACEHOLDER_TTL)));
    }

    boolean replace(CacheKey key, long version, Content content) {
        return store(key, () -> cache.replace(key.slot(), version, content, options));
    }

    private boolean store(CacheKey key, Supplier<Boolean> write) {
        try {
            boolean isStored = call(write);
            if (isStored) {
                puts.increment();
            }
            return isStored;
        } catch (HoldfastException e) {
            if (e.status() != HttpURLConnection.HTTP_ENTITY_TOO_LARGE) {
                throw e;
            }
            warnNotStored(key, e);
            return false;
        }
    }

    private void warnNotStored(CacheKey key, HoldfastException cause) {
        format.warnOnce("could not store a value because of " + cause.code(), key, cause);
    }

    void clear() {
        if (isTransactionAware()) {
            run(evictions::beforeClear);
        }
        run(() -> cache.purge(TAG));
    }
}

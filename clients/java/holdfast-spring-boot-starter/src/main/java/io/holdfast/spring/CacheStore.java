package io.holdfast.spring;

import io.holdfast.client.CacheEntry;
import io.holdfast.client.CacheLookup;
import io.holdfast.client.ClusterUnavailableException;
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
import java.util.OptionalLong;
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

    /** Limits the duration of a load whose result is cached, as the renewals of a fill lease do. */
    static final Duration PLACEHOLDER_TTL = Duration.ofMinutes(5);

    /** A put is repeated if a reader has written a placeholder or a loaded value during its checks. */
    private static final int PUT_ATTEMPTS = 3;

    final SharedCache cache;
    final CacheEntryFormat format;
    final Duration requestLimit;
    final LongAdder hits = new LongAdder();
    final LongAdder misses = new LongAdder();
    final LongAdder puts = new LongAdder();

    private final Map<String, ?> settings;
    private final EntryOptions options;
    private final boolean keepsCopies;

    private final ChangeMarkers markers;

    private volatile boolean isCreated;

    /** The time of the next attempt to allow client copies; null if none is needed. */
    private final AtomicReference<Long> allowCopiesAtNanos = new AtomicReference<>();

    /** @param initialTtl the time to live of the cache if it must be created, or null for the cluster's default */
    CacheStore(
            SharedCache cache,
            CacheEntryFormat format,
            Duration initialTtl,
            CacheOptions chosen,
            Duration requestLimit) {
        this.requestLimit = requestLimit;
        this.cache = chosen.localCopies ? cache.withLocalCopies() : cache;
        this.format = format;
        markers = new ChangeMarkers(cache);
        keepsCopies = chosen.localCopies;
        settings = initialTtl == null ? Map.of() : Map.of("ttl", initialTtl.toMillis() + "ms");
        var tagged = EntryOptions.defaults().tags(TAG);
        if (chosen.ttl == null) {
            options = tagged;
        } else {
            options = chosen.ttl.isZero() ? tagged.neverExpires() : tagged.ttl(chosen.ttl);
        }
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
            write(key, null, null);
            return;
        }
        getIncludingStale(key)
                .filter(entry -> Arrays.equals(entry.value().bytes(), unusable.bytes()))
                .ifPresent(entry -> cache.delete(key.slot(), entry.version()));
    }

    /** Returns the start of a put that follows later. The put itself reports an outage. */
    ChangeMarkers.Start start() {
        try {
            return call(markers::start);
        } catch (HoldfastException e) {
            return ChangeMarkers.Start.unknown();
        }
    }

    /**
     * Writes an entry. If the content is null or cannot be stored, deletes the previous entry instead.
     *
     * @param start the point after which another thread's change prevents the write, or null for an unconditional write
     */
    void write(CacheKey key, Content content, ChangeMarkers.Start start) {
        boolean isStored = false;
        try {
            isStored = content != null
                    && store(key, () -> start == null ? put(key, content) : putInOrder(key, content, start));
        } finally {
            if (!isStored) {
                mark(() -> markers.beforeChange(key));
                remove(() -> delete(key));
            }
        }
    }

    private boolean put(CacheKey key, Content content) {
        mark(() -> markers.beforeChange(key));
        cache.put(key.slot(), content, options);
        return true;
    }

    private boolean putInOrder(CacheKey key, Content content, ChangeMarkers.Start start) {
        for (int attempt = 0; attempt < PUT_ATTEMPTS; attempt++) {
            var entry = getIncludingStale(key);
            var version = entry.isPresent() ? OptionalLong.of(entry.get().version()) : reserve(key);
            if (!markers.claim(key, start)) {
                return false;
            }
            if (version.isPresent() && cache.replace(key.slot(), version.getAsLong(), content, options)) {
                return true;
            }
        }
        return false;
    }

    /** The client repeats only a limited number of failed deletions. Beyond it, a purge replaces them, and is repeated. */
    private void delete(CacheKey key) {
        try {
            cache.delete(key.slot());
        } catch (ClusterUnavailableException e) {
            cache.purge(TAG);
            throw e;
        }
    }

    /** Does not create the cache first. In an outage that would fail, and the client would have no deletion to repeat. */
    private static void remove(Runnable deletion) {
        try {
            deletion.run();
        } catch (HoldfastException e) {
            if (!e.code().equals("cache-unknown")) {
                throw e;
            }
        }
    }

    /** The change itself can succeed without its marker, for example in a full cache. */
    private void mark(Runnable marker) {
        try {
            run(marker);
        } catch (HoldfastException e) {
            LOG.debug("Cache {} could not record a change for running transactions", cache.name(), e);
        }
    }

    /**
     * Tests whether a value that is loaded now may be cached. The caller must have a fill lease or a reservation.
     *
     * @param readNanos the result of {@link EarlierReads#startNanos}
     */
    boolean mayCache(CacheKey key, Long readNanos) {
        return readNanos == null || !call(() -> markers.mayHaveChangedSince(key, readNanos));
    }

    boolean putIfAbsent(CacheKey key, Content content) {
        return store(key, () -> cache.putIfAbsent(key.slot(), content, options));
    }

    /**
     * Writes a placeholder unless the slot has an entry. Returns the version that a loaded value must {@link #replace},
     * which fails after any write or eviction. Unlike a fill lease, a placeholder is shared by all callers, and delays none
     * of them if it is never used.
     */
    OptionalLong reserve(CacheKey key) {
        return call(() -> cache.insert(key.slot(), CacheEntryFormat.PLACEHOLDER, options.ttl(PLACEHOLDER_TTL)));
    }

    /** Stores a loaded value in place of the reserved version. A failure is only logged. */
    void fill(CacheKey key, long version, Content content) {
        try {
            replace(key, version, content);
        } catch (HoldfastException e) {
            warnNotStored(key, e);
        }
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
        mark(markers::beforeClear);
        remove(() -> cache.purge(TAG));
    }
}

package io.holdfast.spring;

import io.holdfast.client.CacheEntry;
import io.holdfast.client.Content;
import io.holdfast.client.EntryOptions;
import io.holdfast.client.SharedCache;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Detects whether a key has changed since a time at which it was not yet known: the start of a {@code @CachePut} method,
 * or that of a snapshot. A fill lease or an entry's version detects only later changes.
 *
 * <p>Each put and eviction first writes a marker entry for its key. All markers are in one data group, so their versions
 * give their order. No clocks of different hosts are compared.
 */
final class ChangeMarkers {

    private static final String PREFIX = "{#changed}";
    private static final String CLOCK = PREFIX + "now";
    private static final String ALL_KEYS = PREFIX + "all";
    private static final String PROCESS = UUID.randomUUID().toString();

    /** The age up to which a change is detected. */
    private static final Duration HORIZON = Duration.ofMinutes(1);

    /** A cache's jitter can halve the lifetime. Markers have no tag, so they survive the clearing of the Spring cache. */
    private static final EntryOptions OPTIONS = EntryOptions.defaults().ttl(HORIZON.multipliedBy(2));

    /** A point in the order of the markers, and the thread that has observed it. */
    record Start(long version, String thread) {

        /** Returns a start that needs no request, because it precedes all markers. */
        static Start unknown() {
            return new Start(0, currentThread());
        }

        /** A method or transaction may evict or clear before its own put. */
        boolean conflictsWith(CacheEntry marker) {
            return marker.version() > version
                    && !(thread.equals(currentThread())
                            && thread.equals(marker.value().text()));
        }
    }

    private final SharedCache cache;

    /** The time at which each version became the highest known one, within the horizon. Guarded by this. */
    private final NavigableMap<Long, Long> seenNanos = new TreeMap<>();

    ChangeMarkers(SharedCache cache) {
        this.cache = cache;
    }

    /** Returns the exact start of a put, which may have the only copy of its value. */
    Start start() {
        return new Start(mark(CLOCK), currentThread());
    }

    void beforeChange(CacheKey key) {
        mark(markerOf(key));
    }

    void beforeClear() {
        mark(ALL_KEYS);
    }

    /**
     * Like {@link #beforeChange}, but returns false if another thread has changed the key since the start. The caller must
     * already have the entry's version.
     */
    boolean claim(CacheKey key, Start start) {
        var name = markerOf(key);
        var markers = read(name);
        if (markers.values().stream().anyMatch(start::conflictsWith)) {
            return false;
        }
        var previous = markers.get(name);
        var own = Content.text(currentThread());
        // If the previous marker has just expired, it can no longer be replaced.
        return (previous != null && cache.replace(name, previous.version(), own, OPTIONS))
                || cache.putIfAbsent(name, own, OPTIONS);
    }

    /**
     * Returns false only if the key has not changed since a snapshot began, which sends no request. The caller must already
     * have a fill lease or the entry's version.
     */
    boolean mayHaveChangedSince(CacheKey key, long startNanos) {
        var latest = read(markerOf(key)).values().stream()
                .mapToLong(CacheEntry::version)
                .max();
        return (latest.isPresent() && knownSince(latest.getAsLong()) - startNanos >= 0) || isBeyondHorizon(startNanos);
    }

    private Map<String, CacheEntry> read(String marker) {
        return cache.getAll(List.of(marker, ALL_KEYS));
    }

    private long mark(String name) {
        long version = cache.put(name, Content.text(currentThread()), OPTIONS);
        knownSince(version);
        return version;
    }

    /** Records a version, and returns a time at which it had already been written. */
    private synchronized long knownSince(long version) {
        while (!seenNanos.isEmpty() && isBeyondHorizon(seenNanos.firstEntry().getValue())) {
            seenNanos.pollFirstEntry();
        }
        var first = Objects.requireNonNullElse(seenNanos.ceilingKey(version), version);
        return seenNanos.computeIfAbsent(first, _ -> System.nanoTime());
    }

    private static boolean isBeyondHorizon(long nanos) {
        return System.nanoTime() - nanos > HORIZON.toNanos();
    }

    private static String markerOf(CacheKey key) {
        return PREFIX + CacheKey.sha256(key.slot().getBytes(StandardCharsets.UTF_8));
    }

    private static String currentThread() {
        return PROCESS + "/" + Thread.currentThread().threadId();
    }
}

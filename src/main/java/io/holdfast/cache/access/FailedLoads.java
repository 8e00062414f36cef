package io.holdfast.cache.access;

import io.holdfast.cache.CacheKey;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the keys whose loads fail, so that their callers do not all load one after another. After one such load, the next
 * lease is exclusive as usual, which avoids a stampede. After a second in a row, all callers get a lease. A load has also
 * failed if the cache has no room for its value, but not if an invalidation has overtaken it.
 */
final class FailedLoads {

    /** How long all callers get a lease, and the longest pause between two loads in a row. */
    static final long PERIOD_NANOS = Duration.ofSeconds(5).toNanos();

    /** Maximum number of tracked keys. Beyond it, all are forgotten, and their callers wait for two more loads. */
    static final int KEYS_MAX = 10_000;

    /**
     * The latest failure of a key.
     *
     * @param latestLease the number of the latest lease at that time. Loads that overlap count as one failure
     */
    private record Failure(boolean isSecond, long latestLease, long nanos) {

        private boolean isRecent(long now) {
            return now - nanos < PERIOD_NANOS;
        }
    }

    private final Map<CacheKey, Failure> failures = new ConcurrentHashMap<>();

    /** Records that the load under the lease with this number has failed. */
    void record(CacheKey key, long lease, long latestLease, long now) {
        if (failures.size() >= KEYS_MAX) {
            failures.clear();
        }
        failures.compute(key, (_, last) -> {
            if (last == null || (last.isSecond() && !last.isRecent(now))) {
                return new Failure(false, latestLease, now);
            }
            return last.isSecond() || lease <= last.latestLease() ? last : new Failure(true, latestLease, now);
        });
    }

    /** Forgets the failure of a key unless the load that now begins is the next in a row. */
    void begin(CacheKey key, boolean followsSuccess, long now) {
        failures.computeIfPresent(
                key, (_, last) -> last.isRecent(now) && (last.isSecond() || !followsSuccess) ? last : null);
    }

    /** Returns whether every caller gets a lease. */
    boolean admitsAll(CacheKey key, long now) {
        var last = failures.get(key);
        return last != null && last.isSecond() && last.isRecent(now);
    }
}

package io.holdfast.cache;

import io.holdfast.core.Bounds;

/**
 * The lifetime of an entry. Jitter is already included, because state machines must be deterministic.
 *
 * @param freshMillis how long the entry is fresh after it is written; 0 means that it never expires
 * @param staleMillis after that, how long it may still be returned, marked as stale, while a client refreshes it
 * @param errorMillis after it stops being fresh, how long it is kept for clients that accept stale content, for example
 *     when the origin fails
 */
public record Freshness(long freshMillis, long staleMillis, long errorMillis) {

    public static final Freshness NEVER_EXPIRES = new Freshness(0, 0, 0);

    public Freshness {
        Bounds.checkMillis("max-age", freshMillis, 0, CacheLimits.WINDOW_MILLIS_MAX);
        Bounds.checkMillis("stale-while-revalidate", staleMillis, 0, CacheLimits.WINDOW_MILLIS_MAX);
        Bounds.checkMillis("stale-if-error", errorMillis, 0, CacheLimits.WINDOW_MILLIS_MAX);
    }
}

package io.holdfast.cache;

import org.jspecify.annotations.Nullable;

/**
 * Orders a client to drop a copy, and not to keep the result of a read in flight.
 *
 * @param sequence counts the invalidations of one lease, from 1
 * @param key null for all entries of the cache
 */
public record ClientInvalidation(
        long sequence, CacheName cache, @Nullable String key) {}

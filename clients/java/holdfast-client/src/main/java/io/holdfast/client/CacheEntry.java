package io.holdfast.client;

/**
 * An entry of a cache.
 *
 * @param value the cached value
 * @param version a number that increases with each write of the key, even across deletions
 * @param isStale whether the entry has expired and is served only until it is reloaded
 */
public record CacheEntry(Content value, long version, boolean isStale) {}

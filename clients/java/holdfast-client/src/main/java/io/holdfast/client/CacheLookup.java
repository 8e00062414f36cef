package io.holdfast.client;

import java.util.Optional;

/**
 * The result of {@link SharedCache#getOrLease}. If it has no entry, has no lease and is not absent, another caller is
 * loading the value.
 *
 * @param entry the entry, which may be stale
 * @param lease present if this caller should load the value
 * @param isAbsent whether the cache has recorded that the key has no value
 */
public record CacheLookup(Optional<CacheEntry> entry, Optional<FillLease> lease, boolean isAbsent) {}

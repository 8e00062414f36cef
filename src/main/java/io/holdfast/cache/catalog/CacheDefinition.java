package io.holdfast.cache.catalog;

import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheSettings;
import io.holdfast.core.CatalogMachine;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Since;
import org.jspecify.annotations.Nullable;

/**
 * A cache in the catalog: its name, settings and versions.
 *
 * @param birth the version at which it was created; a cache that is deleted and created again gets a new one
 * @param version the version at which its settings last changed
 */
public record CacheDefinition(
        CacheName cache,
        CacheSettings settings,
        long birth,
        long version,
        @Since(FeatureBound.RECLAMATION) @Nullable String creator)
        implements CatalogMachine.Definition {

    public CacheDefinition(CacheName cache, CacheSettings settings, long birth, long version) {
        this(cache, settings, birth, version, null);
    }
}

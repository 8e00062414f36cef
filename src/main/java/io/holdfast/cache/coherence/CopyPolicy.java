package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.catalog.CacheDefinition;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Decides at a home which nodes get copies. Coherence does not depend on it: a node without a copy asks the home. */
interface CopyPolicy {

    boolean allows(CacheName cache, String node);

    /**
     * Applies the {@code copies} setting. Nodes without a region count as one region.
     *
     * @param home this node's name
     * @param regions the region of each node
     * @param catalog the definition of each cache; null if this node does not know it
     */
    static CopyPolicy byRegion(
            String home, Function<String, String> regions, Function<CacheName, @Nullable CacheDefinition> catalog) {
        return (cache, node) -> {
            if (regions.apply(node).equals(regions.apply(home))) {
                return true;
            }
            var definition = catalog.apply(cache);
            return definition != null && definition.settings().copies() == CacheSettings.CopyScope.ALL;
        };
    }
}

package io.holdfast.cache.catalog;

import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheSettings;
import io.holdfast.core.Bounds;
import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Quota;
import io.holdfast.core.Since;
import org.jspecify.annotations.Nullable;

/** The commands of {@link CacheCatalogMachine}. */
public sealed interface CacheCatalogCommand extends Command {

    CacheName cache();

    /**
     * Creates a cache or changes its settings. If it already has these settings, nothing changes, not even its version.
     * It needs no room: the catalog is small, and a change may be the remedy for a full node.
     *
     * @param ifVersion the version that the cache must have, or {@link #NO_VERSION}, or {@link #ANY_VERSION}
     */
    record Define(
            CacheName cache,
            CacheSettings settings,
            long ifVersion,
            @Since(FeatureBound.RECLAMATION) @Nullable Quota quota)
            implements CacheCatalogCommand {

        public Define {
            Bounds.check("ifVersion", ifVersion, ANY_VERSION, Long.MAX_VALUE);
        }

        public Define(CacheName cache, CacheSettings settings, long ifVersion) {
            this(cache, settings, ifVersion, null);
        }
    }

    /**
     * Deletes a cache. The data groups drop its entries when they learn of that.
     *
     * @param ifVersion the version that the cache must have, or {@link #ANY_VERSION}
     */
    record Delete(CacheName cache, long ifVersion) implements CacheCatalogCommand {

        public Delete {
            Bounds.check("ifVersion", ifVersion, ANY_VERSION, Long.MAX_VALUE);
        }
    }
}

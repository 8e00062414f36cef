package io.holdfast.cache.catalog;

import io.holdfast.core.Result;

/** The result of a {@link CacheCatalogCommand}. */
public sealed interface CacheCatalogResult extends Result {

    /**
     * The cache exists with the requested settings.
     *
     * @param birth the version at which it was created
     * @param version the version at which its settings last changed
     * @param created whether this command created it
     */
    record Defined(long birth, long version, boolean created) implements CacheCatalogResult {}

    /** The cache has been removed from the catalog. */
    record Deleted(long birth) implements CacheCatalogResult {}

    record Refused(Reason reason) implements CacheCatalogResult {

        @Override
        public boolean isTemporary() {
            return reason == Reason.CACHES_MAX || reason == Reason.QUOTA;
        }
    }

    /** Why a command changed nothing. */
    enum Reason {
        NO_CACHE,
        /** The cache's version does not match, or the cache exists although it must not. */
        VERSION_DIFFERS,
        /** The kind of backing store of a cache cannot be changed. */
        BACKING_FIXED,
        CACHES_MAX,
        /** Eviction cannot be switched on or off. */
        EVICTION_FIXED,
        /** The principal has created its maximum number of caches. */
        QUOTA
    }
}

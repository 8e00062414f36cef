package io.holdfast.cache.catalog;

import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.catalog.CacheCatalogCommand.Define;
import io.holdfast.cache.catalog.CacheCatalogCommand.Delete;
import io.holdfast.cache.catalog.CacheCatalogResult.Defined;
import io.holdfast.cache.catalog.CacheCatalogResult.Deleted;
import io.holdfast.cache.catalog.CacheCatalogResult.Reason;
import io.holdfast.cache.catalog.CacheCatalogResult.Refused;
import io.holdfast.core.CatalogModel;
import io.holdfast.core.Event;
import io.holdfast.core.Result;
import io.holdfast.testing.Concurrent;

@Concurrent
class CacheCatalogModelTest extends CatalogModel<CacheCatalogCommand, CacheName, CacheDefinition> {

    @Override
    protected CacheCatalogMachine newMachine() {
        return new CacheCatalogMachine();
    }

    @Override
    protected CacheName name(String name) {
        return new CacheName(name);
    }

    @Override
    protected CacheDefinition row(Definition it) {
        return new CacheDefinition(name(it.name()), settings(it), it.birth(), it.version());
    }

    @Override
    protected Define define(Definition it, long ifVersion) {
        return new Define(name(it.name()), settings(it), ifVersion);
    }

    @Override
    protected Delete delete(CacheName name, long ifVersion) {
        return new Delete(name, ifVersion);
    }

    @Override
    protected Result refused(Refusal refusal) {
        return new Refused(
                switch (refusal) {
                    case UNKNOWN -> Reason.NO_CACHE;
                    case VERSION_DIFFERS -> Reason.VERSION_DIFFERS;
                    case FIXED -> Reason.BACKING_FIXED;
                });
    }

    @Override
    protected Result defined(Definition it, boolean created) {
        return new Defined(it.birth(), it.version(), created);
    }

    @Override
    protected Event definedEvent(Definition it, boolean created) {
        return new CacheCatalogEvent.Defined(name(it.name()), it.version(), created);
    }

    @Override
    protected Result deleted(Definition it) {
        return new Deleted(it.birth());
    }

    @Override
    protected Event deletedEvent(Definition it) {
        return new CacheCatalogEvent.Deleted(name(it.name()), it.birth());
    }

    private static CacheSettings settings(Definition it) {
        return new CacheSettings(
                1_000, Freshness.NEVER_EXPIRES, 0, it.other(), CacheSettings.Backing.values()[it.fixed()]);
    }
}

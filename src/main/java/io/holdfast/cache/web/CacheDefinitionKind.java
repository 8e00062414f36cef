package io.holdfast.cache.web;

import static io.holdfast.cache.catalog.CacheCatalogPrimitive.CACHES;

import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.catalog.CacheCatalogCommand.Define;
import io.holdfast.cache.catalog.CacheCatalogMachine;
import io.holdfast.cache.catalog.CacheCatalogResult.Refused;
import io.holdfast.cache.service.CacheProblems;
import io.holdfast.cache.service.CacheRouter;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.core.Bounds;
import io.holdfast.core.CatalogCopy;
import io.holdfast.core.Command;
import io.holdfast.core.Stamp;
import io.holdfast.web.CatalogQuotas;
import io.holdfast.web.DefinitionKind;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Exports and validates the caches of a definitions file. */
@Component
final class CacheDefinitionKind implements DefinitionKind<DefineCacheRequest> {

    private final CoordinationGroup coordinationGroup;
    private final CacheRouter cacheRouter;
    private final CatalogQuotas quotas;

    CacheDefinitionKind(CoordinationGroup coordinationGroup, CacheRouter cacheRouter, CatalogQuotas quotas) {
        this.quotas = quotas;
        this.coordinationGroup = coordinationGroup;
        this.cacheRouter = cacheRouter;
    }

    @Override
    public String kind() {
        return "cache";
    }

    @Override
    public Class<DefineCacheRequest> settingsType() {
        return DefineCacheRequest.class;
    }

    @Override
    public DefineCacheRequest defaults() {
        return request(CacheSettings.DEFAULT);
    }

    @Override
    public List<Stored<DefineCacheRequest>> list(String prefix, @Nullable String after, int limit) {
        var last = after == null ? null : new CacheName(after);
        return coordinationGroup.read(CACHES, (catalog, _) -> catalog.list(prefix, last, limit)).stream()
                .map(cache -> new Stored<>(
                        cache.cache().toString(), request(cache.settings()), Long.toString(cache.version())))
                .toList();
    }

    @Override
    public DryRun<DefineCacheRequest> dryRun() {
        var copy = coordinationGroup
                .read(CACHES, (catalog, _) -> new CatalogCopy(catalog))
                .loadInto(new CacheCatalogMachine(), CACHES.snapshotVersion());
        return (name, requested, applies) -> {
            var cache = RequestInput.name(CacheName::new, name);
            var command = command(cache, requested, Command.ANY_VERSION);
            var tried = applies ? command : new Define(cache, command.settings(), Command.ANY_VERSION);
            if (copy.apply(new Stamp(copy.changed() + 1, 0), tried).result() instanceof Refused(var reason)) {
                throw new ProblemException(CacheProblems.refused(cache, reason));
            }
            return request(command.settings());
        };
    }

    /**
     * The command with which the current caller defines a cache.
     *
     * @throws ProblemException if the settings are invalid, or this cluster does not support them
     */
    Define command(CacheName cache, DefineCacheRequest requested, long ifVersion) {
        if (cacheRouter.groupCount() == 0) {
            throw new ProblemException(CacheProblems.noGroups());
        }
        var settings = requested.parse();
        if (settings.backing() == CacheSettings.Backing.REDIS) {
            cacheRouter.requireStore(cache);
        }
        return new Define(cache, settings, ifVersion, quotas.forCaches());
    }

    static DefineCacheRequest request(CacheSettings settings) {
        return new DefineCacheRequest(
                settings.bytesMax(),
                Bounds.duration(settings.windows().freshMillis()),
                Bounds.duration(settings.windows().staleMillis()),
                Bounds.duration(settings.windows().errorMillis()),
                settings.jitterPercent(),
                Bounds.duration(settings.negativeMillis()),
                RequestInput.word(settings.backing()),
                settings.clientCopies(),
                RequestInput.word(settings.eviction()),
                RequestInput.word(settings.copies()));
    }
}

package io.holdfast.cache.web;

import static io.holdfast.cache.catalog.CacheCatalogPrimitive.CACHES;

import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.catalog.CacheCatalogMachine;
import io.holdfast.cache.service.CacheProblems;
import io.holdfast.cache.service.CacheRouter;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.core.Bounds;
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

    CacheDefinitionKind(CoordinationGroup coordinationGroup, CacheRouter cacheRouter) {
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
    public int countMax() {
        return CacheCatalogMachine.CACHES_MAX;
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
    public DefineCacheRequest resolve(String name, DefineCacheRequest requested, @Nullable DefineCacheRequest current) {
        var cache = RequestInput.name(CacheName::new, name);
        var settings = requested.parse();
        if (cacheRouter.groupCount() == 0) {
            throw new ProblemException(CacheProblems.noGroups());
        }
        var fixed = current == null ? null : CacheCatalogMachine.fixedSetting(current.parse(), settings);
        if (fixed != null) {
            throw new ProblemException(CacheProblems.refused(cache, fixed));
        }
        if (settings.backing() == CacheSettings.Backing.REDIS && !cacheRouter.hasStore()) {
            throw new ProblemException(CacheProblems.noStore(cache));
        }
        return request(settings);
    }

    private static DefineCacheRequest request(CacheSettings settings) {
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

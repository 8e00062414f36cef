package io.holdfast.cache.service;

import static io.holdfast.cache.catalog.CacheCatalogPrimitive.CACHES;

import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery.ListPartitions;
import io.holdfast.cache.CacheQueryResult.PartMark;
import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.cluster.CatalogReconciler;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.DataGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Creates and configures the partitions of each cache in the catalog, and drops those of deleted caches. */
final class CacheReconciler extends CatalogReconciler {

    private final CoordinationGroup coordinationGroup;
    private final CacheRouter cacheRouter;

    CacheReconciler(CoordinationGroup coordinationGroup, CacheRouter cacheRouter) {
        super(
                coordinationGroup,
                CACHES,
                () -> cacheRouter.groups().stream().map(cacheRouter::group).toList());
        this.coordinationGroup = coordinationGroup;
        this.cacheRouter = cacheRouter;
    }

    @Override
    protected List<Runnable> corrections(List<DataGroup> led) {
        var partitions = new TreeMap<Integer, Map<CacheName, PartMark>>();
        for (int number : cacheRouter.groups()) {
            var group = cacheRouter.group(number);
            if (led.contains(group)) {
                partitions.put(number, partitions(group));
            }
        }
        var caches = new TreeMap<CacheName, CacheDefinition>();
        coordinationGroup
                .read(CACHES, (catalog, _) -> catalog.list("", null, Integer.MAX_VALUE))
                .forEach(cache -> caches.put(cache.cache(), cache));
        var corrections = new ArrayList<Runnable>();
        partitions.forEach((group, marks) -> {
            caches.values().stream()
                    .filter(cache -> isBehind(cache, marks.get(cache.cache())))
                    .forEach(cache -> corrections.add(() -> cacheRouter.configure(cache, group)));
            marks.values().stream()
                    .filter(mark -> !caches.containsKey(mark.cache()))
                    .forEach(mark -> corrections.add(() -> cacheRouter.drop(mark.cache(), mark.birth(), group)));
        });
        return corrections;
    }

    private static boolean isBehind(CacheDefinition cache, @Nullable PartMark mark) {
        return mark == null || mark.birth() < cache.birth() || mark.version() < cache.version();
    }

    private static Map<CacheName, PartMark> partitions(DataGroup group) {
        var marks = new TreeMap<CacheName, PartMark>();
        @Nullable CacheName next = ListPartitions.FIRST;
        while (next != null) {
            var page = group.askLocal(new ListPartitions(next, CacheLimits.PAGE_MAX));
            if (page == null) {
                return marks;
            }
            page.parts().forEach(mark -> marks.put(mark.cache(), mark));
            next = page.next();
        }
        return marks;
    }
}

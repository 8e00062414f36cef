package io.holdfast.cache.service;

import static io.holdfast.cache.catalog.CacheCatalogPrimitive.CACHES;

import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQueryResult.PartView;
import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.web.LocalViews;
import io.holdfast.web.NamedGauges;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Gauges of the cache partitions that this node leads. */
final class CacheMeters {

    private final CoordinationGroup coordinationGroup;
    private final CacheRouter cacheRouter;
    private final NamedGauges<PartView> gauges;

    CacheMeters(CoordinationGroup coordinationGroup, CacheRouter cacheRouter, MeterRegistry meters) {
        this.coordinationGroup = coordinationGroup;
        this.cacheRouter = cacheRouter;
        gauges = new NamedGauges<>(meters, "cache");
        gauges.sums(
                "holdfast.cache.entries",
                "Entries in the partitions that this node leads",
                "state",
                Map.of("present", PartView::present, "kept", PartView::kept, "absent", PartView::absent));
        gauges.sum(
                "holdfast.cache.size",
                "Bytes of entries in the partitions that this node leads",
                "bytes",
                PartView::bytes);
        gauges.sum(
                "holdfast.cache.dirty",
                "Bytes waiting to be written to the backing store",
                "bytes",
                PartView::dirtyBytes);
        gauges.sum(
                "holdfast.cache.dirty.entries",
                "Entries and deletions waiting to be written to the backing store",
                null,
                PartView::dirty);
        gauges.longest(
                "holdfast.cache.oldest.dirty",
                "How long the oldest change has waited to be written back",
                PartView::oldestDirtyMillis);
        var operations = new LinkedHashMap<String, ToDoubleFunction<PartView>>();
        CacheStats.COUNTS.forEach((kind, count) -> operations.put(kind, view -> count.applyAsLong(view.tally())));
        gauges.sums(
                "holdfast.cache.operations",
                "Operations by kind in the partitions that this node leads, since they were created",
                "kind",
                operations);
    }

    /** Updates all gauges. */
    void measure() {
        var partitions = new LinkedHashMap<String, List<PartView>>();
        coordinationGroup.readLocal(CACHES, (catalog, _) -> catalog.list("", null, Integer.MAX_VALUE)).stream()
                .sorted(Comparator.comparingLong(CacheDefinition::birth))
                .forEachOrdered(cache -> partitions.put(cache.cache().value(), led(cache.cache())));
        gauges.update(partitions);
    }

    private List<PartView> led(CacheName cache) {
        return LocalViews.led(cacheRouter.statsSources(cache)).stream()
                .filter(PartView::known)
                .toList();
    }
}

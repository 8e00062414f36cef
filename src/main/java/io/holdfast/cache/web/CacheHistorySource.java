package io.holdfast.cache.web;

import static io.holdfast.cache.catalog.CacheCatalogPrimitive.CACHES;

import io.holdfast.cache.CacheQueryResult.PartView;
import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.cache.service.CacheRouter;
import io.holdfast.cache.service.CacheStats;
import io.holdfast.cache.service.ReadCounters;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.web.NamedGauges;
import io.holdfast.web.history.HistorySeries;
import io.holdfast.web.history.HistorySeries.Aggregation;
import io.holdfast.web.history.HistorySource;
import io.holdfast.web.history.HistorySubject;
import io.holdfast.web.history.SampleRecorder;
import io.holdfast.web.history.SampleRecorder.Part;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.springframework.stereotype.Component;

/** Samples the cache partitions and the cache reads on this node. */
@Component
final class CacheHistorySource implements HistorySource {

    private static final String KIND = "cache";

    private static final List<HistorySeries<PartView>> SERIES = List.of(
            new HistorySeries<>("cacheEntries", Aggregation.SUM, PartView::present),
            new HistorySeries<>("cacheBytes", Aggregation.SUM, PartView::bytes),
            new HistorySeries<>(
                    "cacheWritesPerSecond",
                    Aggregation.RATE,
                    part -> part.tally().written()),
            new HistorySeries<>(
                    "cacheEvictionsPerSecond",
                    Aggregation.RATE,
                    part -> part.tally().evicted()));

    private final CoordinationGroup coordinationGroup;
    private final CacheRouter cacheRouter;
    private final ReadCounters readCounters;

    CacheHistorySource(CoordinationGroup coordinationGroup, CacheRouter cacheRouter, ReadCounters readCounters) {
        this.coordinationGroup = coordinationGroup;
        this.cacheRouter = cacheRouter;
        this.readCounters = readCounters;
    }

    static HistorySubject subject(CacheDefinition cache) {
        return new HistorySubject(KIND, cache.cache().value(), cache.birth());
    }

    @Override
    public void record(SampleRecorder recorder) {
        recorder.total(KIND, SERIES, List.of(), reads(Map.of())); // zeros if there are no caches
        var caches = coordinationGroup.readLocal(CACHES, (catalog, _) -> catalog.list("", null, Integer.MAX_VALUE));
        for (var cache : caches.stream()
                .sorted(Comparator.comparingLong(CacheDefinition::birth))
                .toList()) {
            var partitions = cacheRouter.statsSources(cache.cache()).stream()
                    .map(Part::of)
                    .toList();
            recorder.resource(
                    subject(cache), SERIES, partitions, reads(readCounters.of(cache.cache())), NamedGauges.NAMES_MAX);
        }
    }

    private static Map<String, Double> reads(Map<ReadCounters.Kind, Long> counts) {
        double reads = counts.values().stream().mapToDouble(Long::doubleValue).sum();
        var hitRatio = CacheStats.hitRatio(counts);
        double hits = hitRatio == null ? 0 : Math.rint(reads * hitRatio);
        return Map.of("cacheHitsPerSecond", hits, "cacheMissesPerSecond", reads - hits);
    }
}

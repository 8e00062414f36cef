package io.holdfast.cache.web;

import io.holdfast.cache.CacheQueryResult.PartView;
import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.cache.service.CacheRouter;
import io.holdfast.cache.service.CacheStats;
import io.holdfast.cache.service.ReadCounters;
import io.holdfast.web.LocalViews;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Aggregates cache statistics from this node's replicas, without contacting other nodes. */
@Component
final class CacheSummaries {

    /** The statistics of a cache in a list. */
    @Schema(name = "CacheSummary")
    record SummaryView(
            long entries,
            long bytes,

            @Schema(description = "Entries waiting to be written to the backing store")
            long dirty,

            long dirtyBytes,
            long oldestDirtyMillis,

            @Schema(description = "Hits and misses of reads on the responding node since it started")
            Map<String, Long> gets,

            @Schema(description = "Hit ratio on the responding node; null if it has served no reads") @Nullable
            Double hitRatio,

            @Schema(description = "Data groups with no replica on the responding node; the sums do not include them")
            List<String> unavailableGroups) {}

    private final CacheRouter cacheRouter;
    private final ReadCounters readCounters;

    CacheSummaries(CacheRouter cacheRouter, ReadCounters readCounters) {
        this.cacheRouter = cacheRouter;
        this.readCounters = readCounters;
    }

    SummaryView of(CacheDefinition cache) {
        var local = LocalViews.read(cacheRouter.statsSources(cache.cache()), part -> part.birth() >= cache.birth());
        var parts = local.views();
        var counted = readCounters.of(cache.cache());
        return new SummaryView(
                CacheStats.sum(parts, PartView::present),
                CacheStats.sum(parts, PartView::bytes),
                CacheStats.sum(parts, PartView::dirty),
                CacheStats.sum(parts, PartView::dirtyBytes),
                parts.stream().mapToLong(PartView::oldestDirtyMillis).max().orElse(0),
                CacheStats.named(counted),
                CacheStats.hitRatio(counted),
                local.unavailableGroups());
    }
}

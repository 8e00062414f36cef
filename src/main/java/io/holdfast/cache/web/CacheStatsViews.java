package io.holdfast.cache.web;

import io.holdfast.cache.CacheQueryResult.PartView;
import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.cache.service.CacheStats;
import io.holdfast.cache.service.EntryInspection;
import io.holdfast.cache.service.ReadCounters;
import io.holdfast.cache.web.CacheResponses.StatsView;
import org.springframework.stereotype.Component;

/** Converts the statistics of a cache and this node's counters to their JSON record. */
@Component
final class CacheStatsViews {

    private final CacheStats stats;
    private final ReadCounters readCounters;
    private final EntryInspection inspection;

    CacheStatsViews(CacheStats stats, ReadCounters readCounters, EntryInspection inspection) {
        this.stats = stats;
        this.readCounters = readCounters;
        this.inspection = inspection;
    }

    StatsView of(CacheDefinition cache) {
        var report = stats.of(cache);
        var parts = report.partitions().stream().map(CacheStats.Partition::view).toList();
        var views = report.partitions().stream()
                .map(part -> CacheResponses.PartView.of(part.group(), part.leader(), part.view()))
                .toList();
        var counted = readCounters.of(cache.cache());
        return new StatsView(
                cache.cache().value(),
                CacheStats.sum(parts, PartView::present),
                CacheStats.sum(parts, PartView::absent),
                CacheStats.sum(parts, PartView::kept),
                CacheStats.sum(parts, PartView::bytes),
                cache.settings().bytesMax(),
                CacheStats.sum(parts, PartView::dirty),
                CacheStats.sum(parts, PartView::dirtyBytes),
                parts.stream().mapToLong(PartView::oldestDirtyMillis).max().orElse(0),
                CacheStats.totals(parts),
                CacheStats.named(counted),
                CacheStats.hitRatio(counted),
                inspection.lines(cache.cache()),
                CacheResponses.InvalidationCountsView.of(inspection.invalidationCounts(cache.cache())),
                CacheResponses.RefreshCountsView.of(inspection.refreshCounts(cache.cache())),
                inspection.leaseLapses(),
                views,
                report.unavailableGroups());
    }
}

package io.holdfast.queue.service;

import static io.holdfast.queue.catalog.QueueCatalogPrimitive.CATALOG;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.queue.QueueQuery.OldestBlocked;
import io.holdfast.queue.QueueQueryResult.Flow;
import io.holdfast.queue.QueueQueryResult.ShardView;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.web.LocalViews;
import io.holdfast.web.NamedGauges;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** Gauges of the shards that this node leads. */
final class QueueMeters {

    static final Duration PAUSE = Duration.ofSeconds(10);

    private final CoordinationGroup coordinationGroup;
    private final ShardRouter shardRouter;
    private final NamedGauges<ShardView> gauges;
    private final NamedGauges<Long> blockedGauge;

    QueueMeters(CoordinationGroup coordinationGroup, ShardRouter shardRouter, MeterRegistry meters) {
        this.coordinationGroup = coordinationGroup;
        this.shardRouter = shardRouter;
        gauges = new NamedGauges<>(meters, "queue");
        gauges.sums(
                "holdfast.queue.messages",
                "Messages in the shards that this node leads",
                "state",
                Map.of(
                        "ready", ShardView::ready,
                        "in-flight", ShardView::inFlight,
                        "delayed", ShardView::delayed,
                        "dead", ShardView::dead));
        gauges.sum("holdfast.queue.size", "Payloads in the shards that this node leads", "bytes", ShardView::bytes);
        gauges.longest(
                "holdfast.queue.oldest.ready",
                "How long the oldest receivable message has waited",
                ShardView::oldestReadyMillis);
        gauges.sums(
                "holdfast.queue.operations",
                "Operations by kind in the shards that this node leads, since the shards were created",
                "kind",
                Map.ofEntries(
                        Map.entry("sent", shard -> shard.counts().sent()),
                        Map.entry("duplicate", shard -> shard.counts().duplicates()),
                        Map.entry("refused", shard -> shard.counts().refused()),
                        Map.entry("skipped", shard -> shard.counts().skipped()),
                        Map.entry("delivered", shard -> shard.counts().delivered()),
                        Map.entry("redelivered", shard -> shard.counts().redelivered()),
                        Map.entry("acked", shard -> shard.counts().acked()),
                        Map.entry("failed", shard -> shard.counts().failed()),
                        Map.entry("lapsed", shard -> shard.counts().lapsed()),
                        Map.entry("expired", shard -> shard.counts().expired()),
                        Map.entry("dead-expired", shard -> shard.counts().deadExpired()),
                        Map.entry("buried", shard -> shard.counts().buried())));
        flowGauge("holdfast.queue.runnable", "Messages that are in flight, or could be without rates", Flow::runnable);
        flowGauge(
                "holdfast.queue.throttled.groups",
                "Message groups that wait only for their rate",
                Flow::throttledGroups);
        flowGauge("holdfast.queue.deduplication.ids", "Ids in the deduplication window", Flow::deduplicationIds);
        blockedGauge = new NamedGauges<>(meters, "queue");
        blockedGauge.longest(
                "holdfast.queue.oldest.blocked",
                "Age of the oldest message that waits behind an unfinished delivery of its message group",
                Long::doubleValue);
    }

    private void flowGauge(String name, String description, ToLongFunction<Flow> value) {
        gauges.sum(name, description, null, shard -> shard.flow() == null ? 0 : value.applyAsLong(shard.flow()));
    }

    /** Updates all gauges. */
    void measure() {
        var shards = new LinkedHashMap<String, List<ShardView>>();
        var blocked = new LinkedHashMap<String, List<Long>>();
        for (var queue :
                coordinationGroup.readLocal(CATALOG, (catalog, _) -> catalog.list("", null, Integer.MAX_VALUE))) {
            shards.put(queue.queue().value(), LocalViews.led(shardRouter.statsSources(queue)));
            blocked.put(
                    queue.queue().value(),
                    ShardRouter.of(queue).stream()
                            .filter(shard -> shardRouter.groupOf(queue, shard).leads())
                            .map(shard -> oldestBlockedMillis(queue, shard))
                            .toList());
        }
        gauges.update(shards);
        blockedGauge.update(blocked);
    }

    /** Reads page by page, so that a shard with many message groups does not hold up its log. */
    private long oldestBlockedMillis(QueueDefinition queue, Shard shard) {
        long oldest = 0;
        var after = "";
        do {
            var page = shardRouter.groupOf(queue, shard).askLocal(new OldestBlocked(shard, after));
            if (page == null) {
                break;
            }
            oldest = Math.max(oldest, page.millis());
            after = page.next();
        } while (!after.isEmpty());
        return oldest;
    }
}

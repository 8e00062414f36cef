package io.holdfast.queue.service;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.queue.QueueQueryResult.Flow;
import io.holdfast.web.NamedGauges;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Gauges of the shards that this node leads. */
final class QueueMeters {

    private final CoordinationGroup coordinationGroup;
    private final ShardRouter shardRouter;
    private final int queuesMax;
    private final NamedGauges<ShardFigures> gauges;

    QueueMeters(CoordinationGroup coordinationGroup, ShardRouter shardRouter, MeterRegistry meters, int queuesMax) {
        this.queuesMax = queuesMax;
        this.coordinationGroup = coordinationGroup;
        this.shardRouter = shardRouter;
        gauges = new NamedGauges<>(meters, "queue");
        gauges.sums(
                "holdfast.queue.messages",
                "Messages in the shards that this node leads",
                "state",
                Map.of(
                        "ready", shard -> shard.view().ready(),
                        "in-flight", shard -> shard.view().inFlight(),
                        "delayed", shard -> shard.view().delayed(),
                        "dead", shard -> shard.view().dead()));
        gauges.sum(
                "holdfast.queue.size",
                "Payloads in the shards that this node leads",
                "bytes",
                shard -> shard.view().bytes());
        gauges.longest(
                "holdfast.queue.oldest.ready",
                "How long the oldest receivable message has waited",
                shard -> shard.view().oldestReadyMillis());
        gauges.sums(
                "holdfast.queue.operations",
                "Operations by kind in the shards that this node leads, since the shards were created",
                "kind",
                Map.ofEntries(
                        Map.entry("sent", shard -> shard.view().counts().sent()),
                        Map.entry("duplicate", shard -> shard.view().counts().duplicates()),
                        Map.entry("refused", shard -> shard.view().counts().refused()),
                        Map.entry("skipped", shard -> shard.view().counts().skipped()),
                        Map.entry("delivered", shard -> shard.view().counts().delivered()),
                        Map.entry("redelivered", shard -> shard.view().counts().redelivered()),
                        Map.entry("acked", shard -> shard.view().counts().acked()),
                        Map.entry("failed", shard -> shard.view().counts().failed()),
                        Map.entry("lapsed", shard -> shard.view().counts().lapsed()),
                        Map.entry("expired", shard -> shard.view().counts().expired()),
                        Map.entry("dead-expired", shard -> shard.view().counts().deadExpired()),
                        Map.entry("buried", shard -> shard.view().counts().buried())));
        flowGauge("holdfast.queue.runnable", "Messages in flight or receivable, ignoring rate limits", Flow::runnable);
        flowGauge(
                "holdfast.queue.throttled.groups",
                "Message groups that wait only for their rate",
                Flow::throttledGroups);
        gauges.sum(
                "holdfast.queue.full.groups",
                "Message groups that reject messages because they have reached their limit",
                null,
                shard -> shard.view().fullGroups());
        flowGauge("holdfast.queue.deduplication.ids", "Ids in the deduplication window", Flow::deduplicationIds);
        gauges.longest(
                "holdfast.queue.oldest.blocked",
                "How long the oldest ready message of a blocked, throttled or paused message group has waited",
                ShardFigures::oldestBlockedMillis);
        gauges.max(
                "holdfast.queue.used.ratio",
                "Used part of the limit on messages or bytes in the fullest shard; 1 if it is full",
                null,
                shard -> shard.usedPercent() / 100.0);
    }

    private void flowGauge(String name, String description, ToLongFunction<Flow> value) {
        gauges.sum(name, description, null, shard -> {
            var flow = shard.view().flow();
            return flow == null ? 0 : value.applyAsLong(flow);
        });
    }

    /** Updates all gauges. */
    void measure() {
        var labels = new QueueLabels(queuesMax);
        var shardsByLabel = new HashMap<String, List<ShardFigures>>();
        for (var queue : QueueLabels.byPrecedence(coordinationGroup)) {
            var led = ShardRouter.of(queue).stream()
                    .filter(shard -> shardRouter.groupOf(queue, shard).leads())
                    .flatMap(shard -> Stream.ofNullable(ShardFigures.readLocal(shardRouter, queue, shard)))
                    .toList();
            if (!led.isEmpty()) {
                shardsByLabel
                        .computeIfAbsent(labels.assign(queue, led), _ -> new ArrayList<>())
                        .addAll(led);
            }
        }
        gauges.updateTagged(shardsByLabel);
    }
}

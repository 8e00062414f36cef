package io.holdfast.queue.web;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.queue.service.QueueLabels;
import io.holdfast.queue.service.ShardFigures;
import io.holdfast.queue.service.ShardRouter;
import io.holdfast.web.MonitoringProperties;
import io.holdfast.web.history.HistorySeries;
import io.holdfast.web.history.HistorySeries.Aggregation;
import io.holdfast.web.history.HistorySource;
import io.holdfast.web.history.HistorySubject;
import io.holdfast.web.history.SampleRecorder;
import io.holdfast.web.history.SampleRecorder.Part;
import java.util.List;
import java.util.Map;
import org.springframework.stereotype.Component;

/** Samples the queue shards on this node. */
@Component
final class QueueHistorySource implements HistorySource {

    private static final String KIND = "queue";

    private static final List<HistorySeries<ShardFigures>> SERIES = List.of(
            new HistorySeries<>(
                    "messagesReady", Aggregation.SUM, shard -> shard.view().ready()),
            new HistorySeries<>(
                    "messagesInFlight", Aggregation.SUM, shard -> shard.view().inFlight()),
            new HistorySeries<>(
                    "messagesDelayed", Aggregation.SUM, shard -> shard.view().delayed()),
            new HistorySeries<>(
                    "messagesDead", Aggregation.SUM, shard -> shard.view().dead()),
            new HistorySeries<>(
                    "oldestReadyMillis", Aggregation.MAX, shard -> shard.view().oldestReadyMillis()),
            new HistorySeries<>("oldestBlockedMillis", Aggregation.MAX, ShardFigures::oldestBlockedMillis),
            new HistorySeries<>(
                    "messagesSentPerSecond",
                    Aggregation.RATE,
                    shard -> shard.view().counts().sent()),
            new HistorySeries<>(
                    "messagesAckedPerSecond",
                    Aggregation.RATE,
                    shard -> shard.view().counts().acked()),
            new HistorySeries<>(
                    "messagesFailedPerSecond",
                    Aggregation.RATE,
                    shard -> shard.view().counts().failed()));

    private final CoordinationGroup coordinationGroup;
    private final ShardRouter shardRouter;
    private final int queuesMax;

    QueueHistorySource(CoordinationGroup coordinationGroup, ShardRouter shardRouter, MonitoringProperties monitoring) {
        this.coordinationGroup = coordinationGroup;
        this.shardRouter = shardRouter;
        queuesMax = monitoring.queuesMax();
    }

    static HistorySubject subject(QueueDefinition queue) {
        return new HistorySubject(KIND, queue.queue().value(), queue.birth());
    }

    @Override
    public void record(SampleRecorder recorder) {
        recorder.total(KIND, SERIES, List.of(), Map.of()); // zeros if there are no queues
        for (var queue : QueueLabels.byPrecedence(coordinationGroup)) {
            var shards = ShardRouter.of(queue).stream()
                    .map(shard -> new Part<ShardFigures>(
                            ShardFigures.readLocal(shardRouter, queue, shard),
                            shardRouter.groupOf(queue, shard).leads()))
                    .toList();
            recorder.resource(subject(queue), SERIES, shards, Map.of(), queuesMax);
        }
    }
}

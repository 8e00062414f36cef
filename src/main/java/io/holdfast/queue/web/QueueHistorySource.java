package io.holdfast.queue.web;

import static io.holdfast.queue.catalog.QueueCatalogPrimitive.CATALOG;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.queue.QueueQueryResult.ShardView;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.queue.service.ShardRouter;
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

    private static final List<HistorySeries<ShardView>> SERIES = List.of(
            new HistorySeries<>("messagesReady", Aggregation.SUM, ShardView::ready),
            new HistorySeries<>("messagesInFlight", Aggregation.SUM, ShardView::inFlight),
            new HistorySeries<>("messagesDelayed", Aggregation.SUM, ShardView::delayed),
            new HistorySeries<>("messagesDead", Aggregation.SUM, ShardView::dead),
            new HistorySeries<>("oldestReadyMillis", Aggregation.MAX, ShardView::oldestReadyMillis),
            new HistorySeries<>(
                    "messagesSentPerSecond",
                    Aggregation.RATE,
                    shard -> shard.counts().sent()),
            new HistorySeries<>(
                    "messagesAckedPerSecond",
                    Aggregation.RATE,
                    shard -> shard.counts().acked()),
            new HistorySeries<>(
                    "messagesFailedPerSecond",
                    Aggregation.RATE,
                    shard -> shard.counts().failed()));

    private final CoordinationGroup coordinationGroup;
    private final ShardRouter shardRouter;

    QueueHistorySource(CoordinationGroup coordinationGroup, ShardRouter shardRouter) {
        this.coordinationGroup = coordinationGroup;
        this.shardRouter = shardRouter;
    }

    static HistorySubject subject(QueueDefinition queue) {
        return new HistorySubject(KIND, queue.queue().value(), queue.birth());
    }

    @Override
    public void record(SampleRecorder recorder) {
        recorder.total(KIND, SERIES, List.of(), Map.of()); // zeros if there are no queues
        for (var queue :
                coordinationGroup.readLocal(CATALOG, (catalog, _) -> catalog.list("", null, Integer.MAX_VALUE))) {
            var shards = shardRouter.statsSources(queue).stream().map(Part::of).toList();
            recorder.resource(subject(queue), SERIES, shards, Map.of());
        }
    }
}

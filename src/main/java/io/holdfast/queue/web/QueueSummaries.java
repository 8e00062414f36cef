package io.holdfast.queue.web;

import io.holdfast.cluster.ClusterException;
import io.holdfast.queue.QueueQueryResult.ShardView;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.queue.service.ShardFigures;
import io.holdfast.queue.service.ShardRouter;
import io.holdfast.queue.web.QueueStatsResponses.CountsView;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Aggregates the statistics of queues for a list. */
@Component
final class QueueSummaries {

    /** The statistics of a queue in a list. */
    @Schema(name = "QueueSummary")
    record SummaryView(
            long ready,
            long inFlight,
            long delayed,
            long dead,
            long bytes,

            @Schema(description = "How long the oldest receivable message has waited")
            long oldestReadyMillis,

            @Schema(description = "Age of the oldest delivery that is not settled")
            long oldestInFlightMillis,

            @Schema(description = QueueStatsResponses.OLDEST_BLOCKED)
            long oldestBlockedMillis,

            @Schema(description = QueueStatsResponses.USED_PERCENT)
            long usedPercent,

            @Schema(description = QueueStatsResponses.FULL) boolean full,
            long pausedGroups,

            @Schema(description = QueueStatsResponses.FULL_GROUPS)
            long fullGroups,

            long schedules,

            @Schema(description = QueueStatsResponses.SKIPPING)
            long skippingSchedules,

            long throttledGroups,
            boolean sendingPaused,
            boolean receivingPaused,
            CountsView counts,

            @Schema(
                    description =
                            "The queue's data groups that the responding node could not read; the sums do not include them")
            List<String> unavailableGroups) {}

    private final ShardRouter shardRouter;

    QueueSummaries(ShardRouter shardRouter) {
        this.shardRouter = shardRouter;
    }

    /** Reads this node's replicas, and the leaders of the given data groups. */
    SummaryView of(QueueDefinition queue, Set<String> remoteGroups) {
        var shards = new ArrayList<ShardFigures>();
        var unavailable = new TreeSet<String>();
        for (var shard : ShardRouter.of(queue)) {
            var group = shardRouter.groupOf(queue, shard).name();
            var figures = remoteGroups.contains(group)
                    ? readRemote(queue, shard)
                    : ShardFigures.readLocal(shardRouter, queue, shard);
            if (figures == null) {
                unavailable.add(group);
            } else if (figures.belongsTo(queue)) {
                shards.add(figures);
            }
        }
        return summary(shards, unavailable);
    }

    private @Nullable ShardFigures readRemote(QueueDefinition queue, Shard shard) {
        try {
            return ShardFigures.read(shardRouter, queue, shard);
        } catch (ClusterException _) {
            return null;
        }
    }

    private static SummaryView summary(List<ShardFigures> shards, Set<String> unavailable) {
        var views = shards.stream().map(ShardFigures::view).toList();
        return new SummaryView(
                QueueStatsResponses.sum(views, ShardView::ready),
                QueueStatsResponses.sum(views, ShardView::inFlight),
                QueueStatsResponses.sum(views, ShardView::delayed),
                QueueStatsResponses.sum(views, ShardView::dead),
                QueueStatsResponses.sum(views, ShardView::bytes),
                QueueStatsResponses.most(views, ShardView::oldestReadyMillis),
                QueueStatsResponses.most(views, ShardView::oldestInFlightMillis),
                QueueStatsResponses.most(shards, ShardFigures::oldestBlockedMillis),
                QueueStatsResponses.most(shards, ShardFigures::usedPercent),
                shards.stream().anyMatch(ShardFigures::isFull),
                QueueStatsResponses.sum(views, ShardView::pausedGroups),
                QueueStatsResponses.sum(views, ShardView::fullGroups),
                QueueStatsResponses.sum(views, ShardView::schedules),
                QueueStatsResponses.sum(views, ShardView::skippingSchedules),
                QueueStatsResponses.sum(
                        views, view -> view.flow() == null ? 0 : view.flow().throttledGroups()),
                views.stream().anyMatch(ShardView::sendingPaused),
                views.stream().anyMatch(ShardView::receivingPaused),
                CountsView.of(views.stream().map(ShardView::counts).toList()),
                List.copyOf(unavailable));
    }
}

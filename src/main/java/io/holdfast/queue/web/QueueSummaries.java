package io.holdfast.queue.web;

import io.holdfast.queue.QueueQueryResult.ShardView;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.queue.service.ShardRouter;
import io.holdfast.queue.web.QueueStatsResponses.CountsView;
import io.holdfast.web.LocalViews;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.TreeSet;
import org.springframework.stereotype.Component;

/** Aggregates queue statistics from this node's replicas, without contacting other nodes. */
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

            boolean sendingPaused,
            boolean receivingPaused,
            CountsView counts,

            @Schema(
                    description =
                            "The queue's data groups with no replica on the responding node; the sums do not include them")
            List<String> unavailableGroups) {}

    private final ShardRouter shardRouter;

    QueueSummaries(ShardRouter shardRouter) {
        this.shardRouter = shardRouter;
    }

    SummaryView of(QueueDefinition queue) {
        var local = LocalViews.read(shardRouter.statsSources(queue), view -> view.birth() >= queue.birth());
        var views = local.views();
        return new SummaryView(
                QueueStatsResponses.sum(views, ShardView::ready),
                QueueStatsResponses.sum(views, ShardView::inFlight),
                QueueStatsResponses.sum(views, ShardView::delayed),
                QueueStatsResponses.sum(views, ShardView::dead),
                QueueStatsResponses.sum(views, ShardView::bytes),
                QueueStatsResponses.most(views, ShardView::oldestReadyMillis),
                QueueStatsResponses.most(views, ShardView::oldestInFlightMillis),
                views.stream().anyMatch(ShardView::sendingPaused),
                views.stream().anyMatch(ShardView::receivingPaused),
                CountsView.of(views.stream().map(ShardView::counts).toList()),
                List.copyOf(new TreeSet<>(local.unavailableGroups())));
    }
}

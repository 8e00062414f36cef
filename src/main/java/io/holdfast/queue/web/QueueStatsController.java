package io.holdfast.queue.web;

import io.holdfast.cluster.ClusterException;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.queue.service.ConsumerSurvey;
import io.holdfast.queue.service.ShardFigures;
import io.holdfast.queue.service.ShardRouter;
import io.holdfast.queue.web.QueueStatsResponses.ShardStatus;
import io.holdfast.queue.web.QueueStatsResponses.StatsView;
import io.holdfast.web.Api;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Returns the statistics of a queue. */
@RestController
@RequestMapping(path = Api.V1 + "/queues/{queue}", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Queues")
class QueueStatsController {

    /** The statistics of a shard, or why they are missing. */
    private record ShardReply(
            Shard shard,
            @Nullable ShardStatus seen,
            @Nullable ClusterException failure) {}

    private final ShardRouter shardRouter;
    private final ConsumerSurvey consumers;

    QueueStatsController(ShardRouter shardRouter, ConsumerSurvey consumers) {
        this.shardRouter = shardRouter;
        this.consumers = consumers;
    }

    @GetMapping("/stats")
    @Operation(operationId = "getQueueStats", summary = "Get the statistics of a queue", description = """
            Returns totals and per-shard statistics; each shard is read linearizably. Monitor `oldestReadyMillis` \
            and `oldestBlockedMillis`: they grow when the consumers or a message group fall behind.""")
    StatsView stats(@PathVariable String queue) {
        var found = shardRouter.existing(queue);
        var replies = shardRouter.each(ShardRouter.of(found), shard -> ask(found, shard));
        var seen = new ArrayList<ShardStatus>();
        var unavailable = new ArrayList<Integer>();
        for (var reply : replies) {
            if (reply.seen() != null) {
                seen.add(reply.seen());
            } else {
                unavailable.add(reply.shard().number());
            }
        }
        if (seen.isEmpty() && replies.getFirst().failure() != null) {
            throw replies.getFirst().failure();
        }
        return StatsView.of(queue, seen, consumers.waiters(found), List.copyOf(unavailable));
    }

    private ShardReply ask(QueueDefinition queue, Shard shard) {
        try {
            var group = shardRouter.groupOf(queue, shard);
            var figures = ShardFigures.read(shardRouter, queue, shard);
            var leader = group.leader();
            var name = leader == null ? null : leader.node();
            return new ShardReply(shard, new ShardStatus(shard.number(), group.name(), name, figures), null);
        } catch (ClusterException e) {
            return new ShardReply(shard, null, e);
        }
    }
}

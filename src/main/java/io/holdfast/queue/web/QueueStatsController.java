package io.holdfast.queue.web;

import io.holdfast.cluster.ClusterException;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueQuery.Groups;
import io.holdfast.queue.QueueQuery.OfShard;
import io.holdfast.queue.QueueQueryResult;
import io.holdfast.queue.QueueQueryResult.GroupViews;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.queue.service.ReceiveWaiters;
import io.holdfast.queue.service.ShardRouter;
import io.holdfast.queue.web.QueueStatsResponses.GroupPageView;
import io.holdfast.queue.web.QueueStatsResponses.GroupView;
import io.holdfast.queue.web.QueueStatsResponses.ShardStatus;
import io.holdfast.queue.web.QueueStatsResponses.StatsView;
import io.holdfast.web.Api;
import io.holdfast.web.Page;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Returns the statistics and the message groups of a queue. */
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
    private final ReceiveWaiters waiters;

    QueueStatsController(ShardRouter shardRouter, ReceiveWaiters waiters) {
        this.shardRouter = shardRouter;
        this.waiters = waiters;
    }

    @GetMapping("/stats")
    @Operation(operationId = "getQueueStats", summary = "Get the statistics of a queue", description = """
            Returns totals and per-shard statistics; each shard is read linearizably. Monitor `oldestReadyMillis`: \
            it grows when consumers fall behind.""")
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
        return StatsView.of(queue, seen, waiters.waiting().getOrDefault(found.queue(), 0), List.copyOf(unavailable));
    }

    private ShardReply ask(QueueDefinition queue, Shard shard) {
        try {
            var group = shardRouter.groupOf(queue, shard);
            var view = group.ask(new OfShard(shard));
            var leader = group.leader();
            var name = leader == null ? null : leader.node();
            return new ShardReply(shard, new ShardStatus(shard.number(), group.name(), name, view), null);
        } catch (ClusterException e) {
            return new ShardReply(shard, null, e);
        }
    }

    @GetMapping("/groups")
    @Operation(operationId = "listQueueGroups", summary = "List the message groups of a queue", description = """
            Groups that have messages, ordered by name and paginated. If a group is blocked, `waitReason` has the \
            cause. A page can be short, even empty, without being the last.""")
    GroupPageView groups(
            @PathVariable String queue,
            @Parameter(description = "Maximum number of rows per page: 1 to 100, by default 100")
                    @RequestParam(required = false)
                    @Nullable
                    String limit,
            @Parameter(description = "The `cursor` returned with the previous page")
                    @RequestParam(required = false)
                    @Nullable
                    String cursor) {
        var found = shardRouter.existing(queue);
        var row = Page.rowBefore(cursor);
        int rows = limit == null ? QueueLimits.PAGE_MAX : RequestInput.integer("limit", limit);
        if (rows < 1 || rows > QueueLimits.PAGE_MAX) {
            throw ProblemException.badRequest(
                    "\"limit\" must be between 1 and " + QueueLimits.PAGE_MAX + ", not " + rows);
        }
        return page(found, row == null ? "" : row, rows);
    }

    /**
     * Merges pages of all shards. A group is in one shard, so the first groups of the queue are among the first of each
     * shard.
     */
    private GroupPageView page(QueueDefinition queue, String after, int limit) {
        var inquiries = ShardRouter.of(queue).stream()
                .map(shard -> RequestInput.valid(() -> new Groups(shard, after, limit)))
                .toList();
        var pages = shardRouter.each(inquiries, inquiry -> shardRouter.ask(queue, inquiry));
        var all = new ArrayList<GroupView>();
        for (int shard = 0; shard < pages.size(); shard++) {
            for (var group : pages.get(shard).groups()) {
                all.add(view(shard, group));
            }
        }
        // A shard also stops after scanning many groups that have only dead letters.
        var scannedTo =
                pages.stream().filter(GroupViews::more).map(GroupViews::next).min(Comparator.naturalOrder());
        scannedTo.ifPresent(last -> all.removeIf(group -> group.group().compareTo(last) > 0));
        all.sort(Comparator.comparing(GroupView::group));
        var shown = List.copyOf(all.subList(0, Math.min(limit, all.size())));
        return new GroupPageView(
                shown,
                Page.cursorAfter(shown.size() < all.size() ? shown.getLast().group() : scannedTo.orElse(null)));
    }

    private static GroupView view(int shard, QueueQueryResult.GroupView group) {
        return new GroupView(
                group.group(),
                group.ready(),
                group.inFlight(),
                group.delayed(),
                group.blocked(),
                shard,
                WaitFields.reason(group.waiting()),
                WaitFields.millis(group.waiting()));
    }
}

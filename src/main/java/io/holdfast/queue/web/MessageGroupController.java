package io.holdfast.queue.web;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.FeatureMissingException;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueQuery.Groups;
import io.holdfast.queue.QueueQuery.Groups.Selection;
import io.holdfast.queue.QueueQueryResult;
import io.holdfast.queue.QueueQueryResult.GroupViews;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.queue.service.ShardRouter;
import io.holdfast.queue.web.QueueStatsResponses.GroupPageView;
import io.holdfast.queue.web.QueueStatsResponses.GroupView;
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
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Lists the message groups of a queue. */
@RestController
@RequestMapping(path = Api.V1 + "/queues/{queue}", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Queues")
class MessageGroupController {

    private static final String BY_NAME = "name";
    private static final String BY_READY = "-ready";
    private static final String BY_MESSAGES = "-messages";

    private final ShardRouter shardRouter;

    MessageGroupController(ShardRouter shardRouter) {
        this.shardRouter = shardRouter;
    }

    @GetMapping("/groups")
    @Operation(operationId = "listQueueGroups", summary = "List the message groups of a queue", description = """
            Groups that have messages or dead letters, ordered by name and paginated. If a group is blocked, \
            `waitReason` has the cause. A page can be short, even empty, without being the last.""")
    GroupPageView groups(
            @PathVariable String queue,
            @Parameter(description = "Maximum number of rows per page: 1 to 100, by default 100")
                    @RequestParam(required = false)
                    @Nullable
                    String limit,
            @Parameter(description = "The `cursor` returned with the previous page")
                    @RequestParam(required = false)
                    @Nullable
                    String cursor,
            @Parameter(
                            description =
                                    "`name`, the default, or for one page with the largest groups `-ready` or `-messages`, which counts all states")
                    @RequestParam(required = false)
                    @Nullable
                    String sort,
            @Parameter(description = "Whether to list only the paused groups, including those without messages")
                    @RequestParam(required = false)
                    @Nullable
                    String paused,
            @Parameter(description = "Whether to list only the groups that have reached `groupMessagesMax`")
                    @RequestParam(required = false)
                    @Nullable
                    String full) {
        var found = shardRouter.existing(queue);
        var row = Page.rowBefore(cursor);
        int rows = limit == null ? QueueLimits.PAGE_MAX : RequestInput.integer("limit", limit);
        if (rows < 1 || rows > QueueLimits.PAGE_MAX) {
            throw ProblemException.badRequest(
                    "\"limit\" must be between 1 and " + QueueLimits.PAGE_MAX + ", not " + rows);
        }
        var selection = selection(RequestInput.flag("paused", paused), RequestInput.flag("full", full));
        if (sort == null || sort.equals(BY_NAME)) {
            return page(found, row == null ? "" : row, rows, selection);
        }
        var order = order(sort);
        if (selection != Selection.ALL || row != null) {
            throw ProblemException.badRequest(
                    "sort=" + sort + " returns a single page of all groups; omit \"cursor\", \"paused\" and \"full\"");
        }
        var ofShards = shardRouter.each(ShardRouter.of(found), shard -> largest(found, shard, order, rows));
        return new GroupPageView(largest(ofShards.stream().flatMap(List::stream), order, rows), null);
    }

    private Selection order(String sort) {
        if (sort.equals(BY_READY)) {
            return Selection.LARGEST;
        }
        if (!sort.equals(BY_MESSAGES)) {
            throw ProblemException.badRequest(
                    "\"sort\" must be name, -ready or -messages, not " + RequestInput.quoted(sort));
        }
        if (!shardRouter.supports(FeatureBound.SAFE_DEFAULTS)) {
            throw new FeatureMissingException("sort=-messages is accepted once every node runs this version");
        }
        return Selection.MOST_MESSAGES;
    }

    private Selection selection(boolean paused, boolean full) {
        if (!full) {
            return paused ? Selection.PAUSED : Selection.ALL;
        }
        if (paused) {
            throw ProblemException.badRequest("\"paused\" and \"full\" are mutually exclusive; send one of them");
        }
        return Selection.FULL;
    }

    private List<GroupView> largest(QueueDefinition queue, Shard shard, Selection order, int limit) {
        List<GroupView> largest = List.of();
        var after = "";
        do {
            var page = ask(queue, new Groups(shard, after, limit, order));
            var candidates = page.groups().stream().map(group -> view(queue, shard.number(), group));
            largest = largest(Stream.concat(largest.stream(), candidates), order, limit);
            after = page.next();
        } while (!after.isEmpty());
        return largest;
    }

    private static List<GroupView> largest(Stream<GroupView> groups, Selection order, int limit) {
        ToLongFunction<GroupView> size = order == Selection.LARGEST
                ? GroupView::ready
                : group -> group.ready() + group.inFlight() + group.delayed() + group.dead();
        return groups.sorted(Comparator.comparingLong(size).reversed().thenComparing(GroupView::group))
                .limit(limit)
                .toList();
    }

    /**
     * Merges pages of all shards. A group is in one shard, so the first groups of the queue are among the first of each
     * shard.
     */
    private GroupPageView page(QueueDefinition queue, String after, int limit, Selection selection) {
        var inquiries = ShardRouter.of(queue).stream()
                .map(shard -> RequestInput.valid(() -> new Groups(shard, after, limit, selection)))
                .toList();
        var pages = shardRouter.each(inquiries, inquiry -> ask(queue, inquiry));
        var all = new ArrayList<GroupView>();
        for (int shard = 0; shard < pages.size(); shard++) {
            for (var group : pages.get(shard).groups()) {
                all.add(view(queue, shard, group));
            }
        }
        // A shard also stops after scanning many groups that are not selected.
        var scannedTo =
                pages.stream().filter(GroupViews::more).map(GroupViews::next).min(Comparator.naturalOrder());
        scannedTo.ifPresent(last -> all.removeIf(group -> group.group().compareTo(last) > 0));
        all.sort(Comparator.comparing(GroupView::group));
        var shown = List.copyOf(all.subList(0, Math.min(limit, all.size())));
        return new GroupPageView(
                shown,
                Page.cursorAfter(shown.size() < all.size() ? shown.getLast().group() : scannedTo.orElse(null)));
    }

    private GroupViews ask(QueueDefinition queue, Groups query) {
        return shardRouter.groupOf(queue, query.shard()).ask(query);
    }

    private static GroupView view(QueueDefinition queue, int shard, QueueQueryResult.GroupView group) {
        long limit = queue.settings().groupMessagesMax();
        return new GroupView(
                group.group(),
                group.ready(),
                group.inFlight(),
                group.delayed(),
                group.blocked(),
                shard,
                WaitFields.reason(group.waiting()),
                WaitFields.millis(group.waiting()),
                group.dead(),
                group.oldestMillis(),
                group.sendingPaused(),
                group.receivingPaused(),
                limit > 0 && group.ready() + group.inFlight() + group.delayed() + group.dead() >= limit);
    }
}

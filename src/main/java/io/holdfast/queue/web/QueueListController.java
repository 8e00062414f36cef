package io.holdfast.queue.web;

import static io.holdfast.queue.catalog.QueueCatalogPrimitive.CATALOG;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.TopicName;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.queue.web.QueueResponses.QueueView;
import io.holdfast.web.Api;
import io.holdfast.web.ListQuery;
import io.holdfast.web.Page;
import io.holdfast.web.ParallelCalls;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springdoc.core.annotations.ParameterObject;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Lists, searches and sorts queues. */
@RestController
@RequestMapping(path = Api.V1 + "/queues", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Queues")
class QueueListController {

    /** Room for the names of a queue and of its topic. */
    private static final int SEARCH_LENGTH_MAX = 512;

    /** A page of queues. */
    @Schema(name = "QueuePage")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record QueuePageView(
            List<QueueView> queues,

            @Schema(description = "Cursor for the next page; null on the last page")
            @JsonInclude(JsonInclude.Include.ALWAYS)
            @Nullable
            String cursor,

            @Schema(description = "With `search` or `sort`, the number of queues on all pages") @Nullable
            Integer total,

            @Schema(description = "With `search` or `sort`, the data groups whose statistics the order lacks") @Nullable
            List<String> unavailableGroups) {}

    private final CoordinationGroup coordinationGroup;
    private final QueueSummaries summaries;
    private final QueueRanker ranker;
    private final ParallelCalls parallelCalls;

    QueueListController(
            CoordinationGroup coordinationGroup,
            QueueSummaries summaries,
            QueueRanker ranker,
            ParallelCalls parallelCalls) {
        this.coordinationGroup = coordinationGroup;
        this.summaries = summaries;
        this.ranker = ranker;
        this.parallelCalls = parallelCalls;
    }

    @GetMapping
    @Operation(operationId = "listQueues", summary = "List, search and sort the queues", description = """
            Paginated: pass the `cursor` of one page to get the next. With `stats`, each queue includes statistics, \
            summed from the replicas on the responding node, which may lag slightly. Sorting by a statistic also \
            reads the other data groups; a queue whose value changes between pages can be repeated or omitted.""")
    QueuePageView list(
            @ParameterObject ListQuery query,
            @Parameter(description = "Whether to include statistics; limits the page to 50 rows")
                    @RequestParam(defaultValue = "false")
                    boolean stats,
            @Parameter(description = "Only the subscriptions of this topic") @RequestParam(required = false) @Nullable
                    String topic,
            @Parameter(description = "Words that must all occur in the name or the topic, in any case")
                    @RequestParam(required = false)
                    @Nullable
                    String search,
            @Parameter(description = """
                            name (the default), topic, ready, inFlight, delayed, dead, bytes, oldestReadyMillis, \
                            oldestBlockedMillis or usedPercent; descending with a leading -""") @RequestParam(required = false) @Nullable String sort) {
        var prefix = query.start();
        var order = QueueOrder.parse(sort);
        var before = order.before(query.cursor());
        int rows = stats ? query.rowsWithStats() : query.rows();
        var subscribed = topic == null ? null : RequestInput.name(TopicName::new, topic);
        if (search == null && sort == null) {
            var page = read(prefix, subscribed, query.after(QueueName::new), rows);
            var cursor =
                    Page.cursorAfter(page.size() < rows ? null : page.getLast().queue());
            return new QueuePageView(views(page, stats, Set.of()), cursor, null, null);
        }
        Predicate<QueueDefinition> filter = search == null ? _ -> true : matcher(search);
        var matches = read(prefix, subscribed, null, Integer.MAX_VALUE).stream()
                .filter(filter)
                .toList();
        return sortedPage(matches, order, before, rows, stats);
    }

    private List<QueueDefinition> read(String prefix, @Nullable TopicName topic, @Nullable QueueName after, int rows) {
        return coordinationGroup.read(
                CATALOG,
                (catalog, _) -> topic == null
                        ? catalog.list(prefix, after, rows)
                        : catalog.subscriptions(topic).stream()
                                .filter(queue -> queue.queue().value().startsWith(prefix)
                                        && (after == null || queue.queue().compareTo(after) > 0))
                                .limit(rows)
                                .toList());
    }

    private static Predicate<QueueDefinition> matcher(String search) {
        if (search.length() > SEARCH_LENGTH_MAX) {
            throw ProblemException.badRequest(
                    "\"search\" must have at most " + SEARCH_LENGTH_MAX + " characters, not " + search.length());
        }
        var words = List.of(RequestInput.normal(search).toUpperCase(Locale.ROOT).split("\\s+", -1));
        return queue -> {
            var text = queue.queue() + " " + Objects.toString(queue.settings().topic(), "");
            return words.stream().allMatch(text.toUpperCase(Locale.ROOT)::contains);
        };
    }

    private QueuePageView sortedPage(
            List<QueueDefinition> queues,
            QueueOrder order,
            QueueOrder.@Nullable Position before,
            int rows,
            boolean stats) {
        var statistic = order.statistic();
        var values = statistic == null
                ? QueueRanker.Measurement.NONE
                : before == null ? ranker.measure(queues, statistic) : ranker.recent(queues, statistic);
        var comparator = order.comparator();
        var rest = new ArrayList<Map.Entry<QueueOrder.Position, QueueDefinition>>(queues.size());
        queues.forEach(queue -> rest.add(Map.entry(order.position(queue, values.of(queue)), queue)));
        if (before != null) {
            var last = order.advance(before, rest.stream().map(Map.Entry::getKey));
            rest.removeIf(entry -> comparator.compare(entry.getKey(), last) <= 0);
        }
        rest.sort(Map.Entry.comparingByKey(comparator));
        var page = rest.stream().limit(rows).toList();
        return new QueuePageView(
                views(page.stream().map(Map.Entry::getValue).toList(), stats, values.remoteGroups()),
                rest.size() > rows ? order.cursorAfter(page.getLast().getKey()) : null,
                queues.size(),
                List.copyOf(values.unavailableGroups()));
    }

    private List<QueueView> views(List<QueueDefinition> page, boolean stats, Set<String> remoteGroups) {
        Function<QueueDefinition, QueueView> view =
                queue -> QueueView.of(queue, null, stats ? summaries.of(queue, remoteGroups) : null);
        return stats && !remoteGroups.isEmpty()
                ? parallelCalls.all(page, view)
                : page.stream().map(view).toList();
    }
}

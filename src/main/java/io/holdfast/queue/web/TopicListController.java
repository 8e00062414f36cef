package io.holdfast.queue.web;

import static io.holdfast.queue.catalog.QueueCatalogPrimitive.CATALOG;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.queue.TopicName;
import io.holdfast.queue.web.TopicResponses.TopicPageView;
import io.holdfast.queue.web.TopicResponses.TopicView;
import io.holdfast.web.Api;
import io.holdfast.web.ListQuery;
import io.holdfast.web.Page;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.tags.Tag;
import org.springdoc.core.annotations.ParameterObject;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Lists the topics to which queues subscribe. */
@RestController
@RequestMapping(path = Api.V1 + "/topics", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Topics")
class TopicListController {

    private final CoordinationGroup coordinationGroup;

    TopicListController(CoordinationGroup coordinationGroup) {
        this.coordinationGroup = coordinationGroup;
    }

    @GetMapping
    @Operation(operationId = "listTopics", summary = "List the topics", description = """
            A topic exists while a queue subscribes to it. Ordered by name and paginated: pass the `cursor` of one \
            page to get the next. To get the subscriptions, list the queues with `topic`.""")
    TopicPageView list(@ParameterObject ListQuery query) {
        var prefix = query.start();
        var after = query.after(TopicName::new);
        int rows = query.rows();
        var page = coordinationGroup.read(CATALOG, (catalog, _) -> catalog.topics(prefix, after, rows));
        return new TopicPageView(
                page.stream()
                        .map(row -> new TopicView(row.topic().value(), row.subscriptions(), row.temporary()))
                        .toList(),
                Page.cursorAfter(page.size() < rows ? null : page.getLast().topic()));
    }
}

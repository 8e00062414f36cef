package io.holdfast.queue.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.core.AccessRole;
import io.holdfast.queue.service.ConsumerSurvey;
import io.holdfast.queue.service.ShardRouter;
import io.holdfast.web.Api;
import io.holdfast.web.Caller;
import io.holdfast.web.ListQuery;
import io.holdfast.web.Page;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springdoc.core.annotations.ParameterObject;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Lists the consumers of a queue. */
@RestController
@RequestMapping(path = Api.V1 + "/queues/{queue}", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Queues")
class ConsumerController {

    /** The consumers that use one name. */
    @Schema(name = "QueueConsumer")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record ConsumerView(
            @Schema(description = "The name given in receives; empty for all consumers without a name")
            String consumer,

            @Schema(description = "Receives that are waiting")
            int waiting,

            @Schema(description = "Its share of the 5,000 oldest deliveries of each shard")
            long inFlight,

            @Schema(description = "Time since the last receive; absent if no node remembers one") @Nullable
            Long idleMillis,

            @Schema(description = "The nodes that got its receives")
            List<String> nodes,

            @Schema(description = "Empty unless the caller is an operator of the queue")
            List<String> addresses) {}

    /** A page of consumers. */
    @Schema(name = "QueueConsumerPage")
    record ConsumerPageView(
            List<ConsumerView> consumers,

            @Schema(description = "Cursor for the next page; null on the last page")
            @JsonInclude(JsonInclude.Include.ALWAYS)
            @Nullable
            String cursor,

            @Schema(description = "Nodes whose receives are not included")
            List<String> missingNodes,

            @Schema(description = "Shards whose messages in flight are not included")
            List<Integer> unavailable) {}

    private final ShardRouter shardRouter;
    private final ConsumerSurvey survey;

    ConsumerController(ShardRouter shardRouter, ConsumerSurvey survey) {
        this.shardRouter = shardRouter;
        this.survey = survey;
    }

    @GetMapping("/consumers")
    @Operation(operationId = "listQueueConsumers", summary = "List the consumers of a queue", description = """
            Consumers that wait on any node, have messages in flight, or sent a receive in the last five minutes, \
            ordered by name and paginated.""")
    ConsumerPageView consumers(@PathVariable String queue, @ParameterObject ListQuery query) {
        var prefix = query.start();
        // The cursor is the first name of the next page, because the last name of this one can be empty.
        var from = Objects.requireNonNullElse(Page.rowBefore(query.cursor()), "");
        int rows = query.rows();
        var found = shardRouter.existing(queue);
        boolean isOperator = Caller.current()
                .access()
                .allows(AccessRole.OPERATOR, "queue", found.queue().value());
        var report = survey.consumers(found);
        var views = report.consumers().stream()
                .filter(one -> one.name().startsWith(prefix) && one.name().compareTo(from) >= 0)
                .map(one -> new ConsumerView(
                        one.name(),
                        one.waiting(),
                        one.inFlight(),
                        one.idleMillis(),
                        one.nodes(),
                        isOperator ? one.addresses() : List.of()))
                .toList();
        return new ConsumerPageView(
                views.stream().limit(rows).toList(),
                Page.cursorAfter(views.size() > rows ? views.get(rows).consumer() : null),
                report.missingNodes(),
                report.unavailableShards());
    }
}

package io.holdfast.queue.web;

import io.holdfast.queue.service.ShardRouter;
import io.holdfast.web.Api;
import io.holdfast.web.history.HistoryView;
import io.holdfast.web.history.SampleHistory;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.tags.Tag;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Returns the history of a queue's statistics. */
@RestController
@RequestMapping(path = Api.V1 + "/queues/{queue}", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Queues")
class QueueHistoryController {

    private final ShardRouter shardRouter;
    private final SampleHistory history;

    QueueHistoryController(ShardRouter shardRouter, SampleHistory history) {
        this.shardRouter = shardRouter;
        this.history = history;
    }

    @GetMapping("/history")
    @Operation(operationId = "getQueueHistory", summary = "Get the history of a queue", description = """
            Returns up to 360 samples of the queue's message counts and rates in the whole cluster, by default one \
            every ten seconds. By default the 100 oldest queues are sampled, temporary ones last; \
            for others, `series` is empty.""")
    HistoryView history(@PathVariable String queue) {
        return history.of(QueueHistorySource.subject(shardRouter.existing(queue)));
    }
}

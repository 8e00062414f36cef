package io.holdfast.queue.web;

import io.holdfast.queue.Settlement;
import io.holdfast.queue.Settlement.Verdict;
import io.holdfast.queue.service.MessageId;
import io.holdfast.queue.service.MessageReceipt;
import io.holdfast.queue.service.MessageSettler;
import io.holdfast.queue.service.MessageSettler.Decision;
import io.holdfast.queue.service.MessageSettler.Outcome;
import io.holdfast.queue.service.QueueProblems;
import io.holdfast.queue.service.ShardRouter;
import io.holdfast.queue.web.MessageResponses.ReceiptView;
import io.holdfast.queue.web.SettleRequest.DeadRequest;
import io.holdfast.queue.web.SettleRequest.ExtendRequest;
import io.holdfast.queue.web.SettleRequest.FailRequest;
import io.holdfast.queue.web.SettleRequest.ReleaseRequest;
import io.holdfast.web.Api;
import io.holdfast.web.RequestInput;
import io.holdfast.web.routing.DataGroupMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PatchMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Settles one message by the receipt in the path. */
@RestController
@RequestMapping(path = Api.V1 + "/queues/{queue}/receipts/{receipt}", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Queues")
class ReceiptController {

    private final ShardRouter shardRouter;
    private final MessageSettler messageSettler;

    ReceiptController(ShardRouter shardRouter, MessageSettler messageSettler) {
        this.shardRouter = shardRouter;
        this.messageSettler = messageSettler;
    }

    @DeleteMapping
    @Operation(operationId = "acknowledgeMessage", summary = "Acknowledge a message", description = """
            Marks the message as processed and deletes it. Returns 204, even if this receipt has already \
            acknowledged it; 410 `stale-receipt` if the receipt is not the current one any more.""")
    ResponseEntity<Void> acknowledge(
            @PathVariable String queue,
            @Parameter(description = "The receipt returned with the message", example = QueueExamples.RECEIPT)
                    @PathVariable
                    String receipt,
            DataGroupMutation mutation) {
        var decision = Decision.of(MessageReceipt.parse(receipt), Verdict.ACK, Settlement.BY_QUEUE, null);
        settle(queue, decision, mutation);
        return ResponseEntity.noContent().build();
    }

    @PatchMapping(consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "extendMessage", summary = "Extend the visibility timeout of a message", description = """
            Hides the message from other consumers for `visibility` from now. The timeout is never shortened. \
            `Prefer: start` reports that the processing of a prefetched message begins: from then on, its timeout \
            counts as a failure.""")
    ReceiptView extend(
            @PathVariable String queue,
            @Parameter(description = "The receipt returned with the message", example = QueueExamples.RECEIPT)
                    @PathVariable
                    String receipt,
            @RequestBody ExtendRequest body,
            DataGroupMutation mutation) {
        return settled(queue, receipt, body.parse(receipt), mutation);
    }

    @PostMapping("/fail")
    @Operation(operationId = "failMessage", summary = "Report that a message failed", description = """
            The message returns to the queue after `delay`, or after the queue's back-off. After as many failures as the \
            queue allows it becomes a dead letter.""")
    ReceiptView fail(
            @PathVariable String queue,
            @Parameter(description = "The receipt returned with the message", example = QueueExamples.FAILED)
                    @PathVariable
                    String receipt,
            @RequestBody(required = false) @Nullable FailRequest body,
            DataGroupMutation mutation) {
        return settled(queue, receipt, (body == null ? FailRequest.DEFAULT : body).parse(receipt), mutation);
    }

    @PostMapping("/release")
    @Operation(operationId = "releaseMessage", summary = "Release a message", description = """
            Returns the message to the queue immediately, or after `delay`. This does not count as a failure.""")
    ReceiptView release(
            @PathVariable String queue,
            @Parameter(description = "The receipt returned with the message", example = QueueExamples.RELEASED)
                    @PathVariable
                    String receipt,
            @RequestBody(required = false) @Nullable ReleaseRequest body,
            DataGroupMutation mutation) {
        return settled(queue, receipt, (body == null ? ReleaseRequest.DEFAULT : body).parse(receipt), mutation);
    }

    @PostMapping("/dead")
    @Operation(operationId = "buryMessage", summary = "Make a message a dead letter", description = """
            The message is kept with the reason and not delivered, until it is redriven, cancelled or purged.""")
    ReceiptView bury(
            @PathVariable String queue,
            @Parameter(description = "The receipt returned with the message", example = QueueExamples.BURIED)
                    @PathVariable
                    String receipt,
            @RequestBody(required = false) @Nullable DeadRequest body,
            DataGroupMutation mutation) {
        return settled(queue, receipt, (body == null ? DeadRequest.DEFAULT : body).parse(receipt), mutation);
    }

    private ReceiptView settled(String queue, String receipt, Decision decision, DataGroupMutation mutation) {
        var id = new MessageId(decision.receipt().shard(), decision.receipt().message());
        var verdict = RequestInput.word(decision.settlement().verdict());
        settle(queue, decision, mutation);
        return new ReceiptView(id.toString(), receipt, verdict);
    }

    private void settle(String queue, Decision decision, DataGroupMutation mutation) {
        boolean starts = ConsumerPreferences.of(mutation).start();
        var settled = messageSettler.settle(shardRouter.queue(queue), List.of(decision), starts, null, mutation);
        if (settled.outcomes().getFirst() == Outcome.STALE) {
            throw mutation.refuse(QueueProblems.stale(decision.receipt()));
        }
    }
}

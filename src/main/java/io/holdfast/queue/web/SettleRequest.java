package io.holdfast.queue.web;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.Settlement;
import io.holdfast.queue.Settlement.Verdict;
import io.holdfast.queue.service.MessageReceipt;
import io.holdfast.queue.service.MessageSettler.Decision;
import io.holdfast.web.Durations;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.json.JsonInput;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Receipts to settle by verdict, and options to receive the next messages. */
@Schema(name = "SettleRequest")
record SettleRequest(
        @Schema(description = "Receipts of messages to acknowledge") @Nullable
        List<String> acks,

        @Schema(description = "Messages that failed") @Nullable
        List<FailRequest> fails,

        @Schema(description = "Messages to return to the queue without a failure") @Nullable
        List<ReleaseRequest> releases,

        @JsonProperty("extends") @Schema(description = "Messages that need a longer visibility timeout") @Nullable
        List<ExtendRequest> extensions,

        @Schema(description = "Messages to dead-letter") @Nullable
        List<DeadRequest> dead,

        @Schema(description = "Options to receive the next messages in the same round trip") @Nullable
        ReceiveRequest receive)
        implements JsonInput.Itemized {

    /** A message that failed. */
    @Schema(name = "FailRequest")
    record FailRequest(
            @Schema(description = "The receipt; omitted if it is in the path") @Nullable
            String receipt,

            @Schema(description = "Delay before the next attempt; by default the queue's back-off", example = "30s")
            @Nullable
            String delay,

            @Schema(
                    description = "The reason, shown with the message; truncated to 256 characters",
                    example = "no route to host")
            @Nullable
            String reason) {

        static final FailRequest DEFAULT = new FailRequest(null, null, null);

        Decision parse(String inPath) {
            return decision(agreed(inPath, receipt));
        }

        private Decision decision(MessageReceipt parsed) {
            return Decision.of(parsed, Verdict.FAIL, Durations.millis("delay", delay, Settlement.BY_QUEUE), reason);
        }
    }

    /** A message to return to the queue. */
    @Schema(name = "ReleaseMessageRequest")
    record ReleaseRequest(
            @Schema(description = "The receipt; omitted if it is in the path") @Nullable
            String receipt,

            @Schema(description = "Delay before it can be received again; by default none", example = "5s") @Nullable
            String delay) {

        static final ReleaseRequest DEFAULT = new ReleaseRequest(null, null);

        Decision parse(String inPath) {
            return decision(agreed(inPath, receipt));
        }

        private Decision decision(MessageReceipt parsed) {
            return Decision.of(parsed, Verdict.RELEASE, Durations.millis("delay", delay, 0), null);
        }
    }

    /** A message whose visibility timeout is to be extended. */
    @Schema(name = "ExtendMessageRequest")
    record ExtendRequest(
            @Schema(description = "The receipt; omitted if it is in the path") @Nullable
            String receipt,

            @Schema(description = "Visibility timeout from now: 1s to 12h", example = "1m") @Nullable
            String visibility) {

        Decision parse(String inPath) {
            return decision(agreed(inPath, receipt));
        }

        private Decision decision(MessageReceipt parsed) {
            return Decision.of(
                    parsed,
                    Verdict.EXTEND,
                    Durations.millis("visibility", RequestInput.required("visibility", visibility)),
                    null);
        }
    }

    /** A message to dead-letter. */
    @Schema(name = "DeadRequest")
    record DeadRequest(
            @Schema(description = "The receipt; omitted if it is in the path") @Nullable
            String receipt,

            @Schema(description = "The reason; truncated to 256 characters", example = "not an order") @Nullable
            String reason) {

        static final DeadRequest DEFAULT = new DeadRequest(null, null);

        Decision parse(String inPath) {
            return decision(agreed(inPath, receipt));
        }

        private Decision decision(MessageReceipt parsed) {
            return Decision.of(parsed, Verdict.BURY, Settlement.BY_QUEUE, reason);
        }
    }

    /**
     * A decision with the text of its receipt.
     *
     * @param decision null if the item is invalid
     * @param flaw why the item is invalid
     */
    record Named(
            String receipt,
            @Nullable Decision decision,
            @Nullable String flaw) {

        private static Named of(@Nullable String given, int shards, Function<MessageReceipt, Decision> decision) {
            var text = given == null ? "" : given;
            try {
                var receipt = MessageReceipt.parse(RequestInput.required("receipt", given));
                return receipt.shard() < shards
                        ? new Named(text, decision.apply(receipt), null)
                        : new Named(text, null, "the receipt belongs to another queue");
            } catch (ProblemException e) {
                return new Named(text, null, e.problem().detail());
            }
        }
    }

    /** Parses all decisions, in the order of the response. */
    List<Named> parse(int shards) {
        var all = new ArrayList<Named>();
        some("acks", acks)
                .forEach(receipt -> all.add(Named.of(
                        receipt, shards, parsed -> Decision.of(parsed, Verdict.ACK, Settlement.BY_QUEUE, null))));
        some("fails", fails).forEach(one -> all.add(Named.of(one.receipt, shards, one::decision)));
        some("releases", releases).forEach(one -> all.add(Named.of(one.receipt, shards, one::decision)));
        some("extends", extensions).forEach(one -> all.add(Named.of(one.receipt, shards, one::decision)));
        some("dead", dead).forEach(one -> all.add(Named.of(one.receipt, shards, one::decision)));
        if (all.size() > QueueLimits.BATCH_MAX) {
            throw ProblemException.badRequest(
                    "a request must have at most " + QueueLimits.BATCH_MAX + " receipts, not " + all.size());
        }
        if (all.isEmpty() && receive == null) {
            throw ProblemException.badRequest("the request has no receipts to settle and no \"receive\"");
        }
        return all;
    }

    private static MessageReceipt agreed(String inPath, @Nullable String inBody) {
        if (inBody != null && !inBody.equals(inPath)) {
            throw ProblemException.badRequest("\"receipt\" differs from the receipt in the path; leave it out");
        }
        return MessageReceipt.parse(inPath);
    }

    private static <T> List<T> some(String field, @Nullable List<T> list) {
        return list == null ? List.of() : RequestInput.elements(field, list);
    }
}

package io.holdfast.queue.service;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.cluster.OutcomeUnknownException;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueCommand.Settle;
import io.holdfast.queue.QueueCommand.SettleAndReceive;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.Settled;
import io.holdfast.queue.QueueResult.SettledAndReceived;
import io.holdfast.queue.Settlement;
import io.holdfast.queue.Settlement.Verdict;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.web.Caller;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.RequestMemory;
import io.holdfast.web.Results;
import io.holdfast.web.routing.DataGroupMutation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Settles messages at their shards, and receives the next ones in the same round trip. */
@Component
public final class MessageSettler {

    /** A receipt and what to do with its message. */
    public record Decision(MessageReceipt receipt, Settlement settlement) {

        public static Decision of(MessageReceipt receipt, Verdict verdict, long millis, @Nullable String reason) {
            return new Decision(
                    receipt,
                    RequestInput.valid(() -> new Settlement(
                            receipt.message(), receipt.lease(), receipt.nonce(), verdict, millis, truncated(reason))));
        }

        /** A reason is often an exception's message, whose length must not prevent the settlement. */
        private static @Nullable String truncated(@Nullable String reason) {
            int end = QueueLimits.REASON_LENGTH_MAX;
            if (reason == null || reason.length() <= end) {
                return reason;
            }
            return reason.substring(0, Character.isHighSurrogate(reason.charAt(end - 1)) ? end - 1 : end);
        }
    }

    /** The result of a decision. */
    public enum Outcome {
        DONE,
        /** This receipt had already settled the message in the same way. */
        ALREADY,
        /** The receipt is not the current one, or the message no longer exists. */
        STALE,
        /** The shard could not be asked, for example because it has no leader. Nothing was changed. */
        UNAVAILABLE,
        /** The message may or may not have been settled. */
        UNKNOWN,
        /** The text is not a receipt of this queue, or another field of the item is invalid. */
        INVALID
    }

    /**
     * The results of a request.
     *
     * @param problem why the next messages could not be received; null if they could, or if none were requested
     */
    public record Settlements(
            List<Outcome> outcomes,
            List<ReceivedMessage> grants,
            @Nullable Problem problem) {}

    private record Part(QueueDefinition queue, Shard shard, List<Settlement> settlements, List<Integer> places) {}

    private record PartReply(
            Part part,
            List<Outcome> outcomes,
            List<ReceivedMessage> grants,
            boolean replayed,
            @Nullable UndeliverableException undeliverable,
            @Nullable ClusterException failure) {}

    private final ShardRouter shardRouter;
    private final MessageReceiver messageReceiver;

    MessageSettler(ShardRouter shardRouter, MessageReceiver messageReceiver) {
        this.shardRouter = shardRouter;
        this.messageReceiver = messageReceiver;
    }

    /**
     * Settles messages, and receives the next ones if requested: from the shard with the most receipts in the same log
     * entry, or like any other receive if that returns none or other receives are waiting.
     *
     * @param starts whether the consumer starts to process the messages that it extends
     */
    public Settlements settle(
            QueueDefinition queue,
            List<Decision> decisions,
            boolean starts,
            @Nullable ReceiveOptions receiveOptions,
            DataGroupMutation mutation) {
        checkOwner(decisions, mutation.caller());
        if (receiveOptions != null) {
            messageReceiver.recordConsumer(queue, receiveOptions, mutation);
        }
        mutation.check();
        shardRouter.announceLeader(queue, mutation);
        var parts = parts(queue, decisions);
        var receivingPart = receiveOptions == null || messageReceiver.wouldOvertake(queue, receiveOptions)
                ? null
                : receivingPart(parts, receiveOptions);
        var replies = shardRouter.each(
                parts, part -> settle(part, starts, receiveOptions, part.equals(receivingPart), mutation));
        var failed = replies.stream().map(PartReply::failure).toList();
        if (!failed.isEmpty() && failed.stream().allMatch(failure -> failure != null)) {
            throw failed.getFirst();
        }
        var outcomes = new Outcome[decisions.size()];
        var receivedMessages = new ArrayList<ReceivedMessage>();
        Problem refusal = null;
        for (var one : replies) {
            if (one.undeliverable() != null) {
                refusal = messageReceiver.requeue(one.undeliverable(), mutation).problem();
            }
            for (int i = 0; i < one.outcomes().size(); i++) {
                outcomes[one.part().places().get(i)] = one.outcomes().get(i);
            }
            if (receiveOptions != null) {
                receivedMessages.addAll(
                        messageReceiver.claimed(one.grants(), one.replayed(), receiveOptions, mutation));
            }
        }
        return receiveOptions != null && receivedMessages.isEmpty() && refusal == null
                ? receive(queue, Arrays.asList(outcomes), receiveOptions, mutation)
                : new Settlements(Arrays.asList(outcomes), receivedMessages, refusal);
    }

    private static void checkOwner(List<Decision> decisions, Caller caller) {
        for (var decision : decisions) {
            if (!decision.receipt().isOf(caller.principal())) {
                throw caller.forbidden(
                        "use the receipt " + decision.receipt() + ", which was issued to another principal");
            }
        }
    }

    /**
     * Receives after a settlement. A failure does not fail the request, because the results of the settlement have to
     * be returned.
     */
    private Settlements receive(
            QueueDefinition queue, List<Outcome> outcomes, ReceiveOptions receiveOptions, DataGroupMutation mutation) {
        try {
            return new Settlements(outcomes, messageReceiver.receive(queue, receiveOptions, mutation), null);
        } catch (ProblemException e) {
            return new Settlements(outcomes, List.of(), e.problem());
        } catch (ClusterException e) {
            return new Settlements(outcomes, List.of(), MessageSender.problem(e));
        }
    }

    /** @throws io.holdfast.web.ProblemException if a receipt refers to a shard that the queue does not have */
    private static List<Part> parts(QueueDefinition queue, List<Decision> decisions) {
        var parts = new TreeMap<Shard, Part>();
        for (int place = 0; place < decisions.size(); place++) {
            var decision = decisions.get(place);
            var shard = ShardRouter.of(queue, decision.receipt().shard());
            var part = parts.computeIfAbsent(shard, _ -> new Part(queue, shard, new ArrayList<>(), new ArrayList<>()));
            part.settlements().add(decision.settlement());
            part.places().add(place);
        }
        return List.copyOf(parts.values());
    }

    private static @Nullable Part receivingPart(List<Part> parts, ReceiveOptions receiveOptions) {
        return parts.stream()
                .filter(part -> receiveOptions.shard() == null
                        || receiveOptions.shard() == part.shard().number())
                .max(Comparator.comparingInt(part -> part.settlements().size()))
                .orElse(null);
    }

    /** @param receives whether to receive in the same command; an earlier attempt may have done so in any case */
    private PartReply settle(
            Part part,
            boolean starts,
            @Nullable ReceiveOptions receiveOptions,
            boolean receives,
            DataGroupMutation mutation) {
        var settle = new Settle(part.shard(), part.settlements(), starts);
        QueueCommand command = receiveOptions == null || !receives
                ? settle
                : new SettleAndReceive(
                        settle,
                        messageReceiver.command(
                                part.shard(),
                                receiveOptions,
                                receiveOptions.max(),
                                QueueLimits.SEND_BYTES_MAX,
                                mutation));
        try {
            var submitted = shardRouter.submit(
                    part.queue(), mutation, "s" + part.shard().number(), command);
            return reply(part, submitted, mutation.memory());
        } catch (ClusterException e) {
            var outcome = e instanceof OutcomeUnknownException ? Outcome.UNKNOWN : Outcome.UNAVAILABLE;
            return new PartReply(
                    part, part.settlements().stream().map(_ -> outcome).toList(), List.of(), false, null, e);
        }
    }

    private static PartReply reply(Part part, DataGroupReply reply, RequestMemory memory) {
        var result = switch (reply.result()) {
            case Settled(var settlings) -> new SettledAndReceived(settlings, List.of());
            case SettledAndReceived both -> both;
            default -> throw Results.unexpected(reply.result());
        };
        var outcomes =
                result.settlements().stream().map(MessageSettler::outcome).toList();
        try {
            var grants = ReceivedMessages.of(part.queue(), part.shard(), result.leases(), reply, memory);
            return new PartReply(part, outcomes, grants, reply.replayed(), null, null);
        } catch (UndeliverableException e) {
            return new PartReply(part, outcomes, List.of(), reply.replayed(), e, null);
        }
    }

    private static Outcome outcome(QueueResult.SettleOutcome settling) {
        return switch (settling) {
            case DONE -> Outcome.DONE;
            case ALREADY -> Outcome.ALREADY;
            case STALE -> Outcome.STALE;
        };
    }
}

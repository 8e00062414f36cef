package io.holdfast.queue.service;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.NoRoomException;
import io.holdfast.cluster.NotLeaderException;
import io.holdfast.cluster.OutcomeUnknownException;
import io.holdfast.cluster.OverloadedException;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand.Send;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueResult.Acceptance;
import io.holdfast.queue.QueueResult.SendOutcome;
import io.holdfast.queue.QueueResult.Sent;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.web.CapacityProblems;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemType;
import io.holdfast.web.RequestInput;
import io.holdfast.web.Results;
import io.holdfast.web.routing.DataGroupMutation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Sends messages to their shards. The parts of a batch go to several shards in parallel. */
@Component
public final class MessageSender {

    /**
     * The result of sending a message.
     *
     * @param id id of the message; for a duplicate, that of the earlier message; null if it was rejected
     * @param problem why the message was rejected; null if it was accepted
     */
    public record SendResult(
            @Nullable MessageId id,
            boolean duplicate,
            @Nullable Problem problem) {}

    /** The messages of a request for one shard, and their positions in the request. */
    private record Part(Shard shard, List<NewMessage> messages, List<Integer> places) {}

    /** The reply of a shard to its part, or why there is none. */
    private record PartReply(
            Part part,
            @Nullable DataGroupReply reply,
            @Nullable ClusterException failure) {}

    private final ShardRouter shardRouter;
    private final ReceiveWaiters waiters;
    private final int bodyMax;

    MessageSender(ShardRouter shardRouter, ReceiveWaiters waiters, QueueProperties properties) {
        this.waiters = waiters;
        this.shardRouter = shardRouter;
        bodyMax = (int) properties.bodyMax().toBytes();
    }

    /**
     * Sends one message. Without a group and a deduplication id it goes to a shard that this node leads, if there is
     * one.
     */
    public SendResult send(QueueDefinition queue, OutgoingMessage outgoingMessage, DataGroupMutation mutation) {
        var newMessage = newMessage(queue, outgoingMessage);
        mutation.check();
        shardRouter.announceLeader(queue, mutation);
        if (outgoingMessage.group() == null && outgoingMessage.deduplicationId() == null && leadsAny(queue)) {
            mutation.generateKey(key -> shardRouter
                    .groupOf(queue, ShardRouter.of(queue, route(outgoingMessage, key, 0)))
                    .leads());
        }
        var shard = ShardRouter.of(queue, route(outgoingMessage, mutation.key(), 0));
        var trace = MessageTraceContext.of(mutation, shardBytesMax(queue));
        var dataGroupReply = submit(queue, mutation, "", new Send(shard, trace.addTo(List.of(newMessage))));
        if (dataGroupReply.replayed()) {
            mutation.replayed();
        }
        return sendResult(queue, shard, acceptances(dataGroupReply).getFirst());
    }

    /** Sends several messages. Each is accepted or rejected individually, and those of one shard keep their order. */
    public List<SendResult> sendAll(
            QueueDefinition queue, List<ParsedMessage> parsedMessages, DataGroupMutation mutation) {
        var results = new SendResult[parsedMessages.size()];
        var parts = parts(queue, parsedMessages, mutation.key(), results);
        mutation.check();
        shardRouter.announceLeader(queue, mutation);
        if (parts.isEmpty()) {
            throw new ProblemException(Objects.requireNonNull(results[0].problem()));
        }
        var trace = MessageTraceContext.of(mutation, shardBytesMax(queue));
        var replies = shardRouter.each(parts, part -> send(queue, part, trace, mutation));
        if (replies.stream().allMatch(one -> one.failure() != null)) {
            throw replies.getFirst().failure();
        }
        if (replies.stream().allMatch(one -> one.reply() != null && one.reply().replayed())) {
            mutation.replayed();
        }
        for (var one : replies) {
            note(queue, one, results);
        }
        return List.of(results);
    }

    /** @param results receives the results of messages that are rejected before they are sent */
    private List<Part> parts(
            QueueDefinition queue, List<ParsedMessage> parsedMessages, String key, @Nullable SendResult[] results) {
        var parts = new TreeMap<Shard, Part>();
        long bytes = 0;
        for (int place = 0; place < parsedMessages.size(); place++) {
            OutgoingMessage outgoingMessage;
            NewMessage newMessage;
            try {
                outgoingMessage = parsedMessages.get(place).orThrow();
                newMessage = newMessage(queue, outgoingMessage);
            } catch (ProblemException e) {
                results[place] = new SendResult(null, false, e.problem());
                continue;
            }
            bytes += newMessage.payload().bytes().length;
            if (bytes > QueueLimits.SEND_BYTES_MAX) {
                throw new ProblemException(QueueProblems.tooLarge("a batch", QueueLimits.SEND_BYTES_MAX));
            }
            var shard = ShardRouter.of(queue, route(outgoingMessage, key, place));
            var part = parts.computeIfAbsent(shard, _ -> new Part(shard, new ArrayList<>(), new ArrayList<>()));
            part.messages().add(newMessage);
            part.places().add(place);
        }
        return List.copyOf(parts.values());
    }

    private NewMessage newMessage(QueueDefinition queue, OutgoingMessage sent) {
        var newMessage = sent.newMessage(bodyMax, queue.settings().longestTtlMillis());
        RequestInput.valid(() -> queue.settings().checkPriority(newMessage));
        int size = newMessage.payload().bytes().length;
        if (size > shardBytesMax(queue)) {
            // The local copy of the settings may be outdated.
            long limit = shardBytesMax(shardRouter.current(queue.queue()));
            if (size > limit) {
                throw new ProblemException(QueueProblems.neverFits(queue.queue(), limit));
            }
        }
        return newMessage;
    }

    /** The byte limit of the last shard, which is the smallest. */
    private static long shardBytesMax(QueueDefinition queue) {
        var settings = queue.settings();
        return settings.share(settings.bytesMax(), settings.shards() - 1);
    }

    private static ShardKey route(OutgoingMessage outgoingMessage, String key, int place) {
        return ShardKey.of(outgoingMessage.group(), outgoingMessage.deduplicationId(), key, place);
    }

    private boolean leadsAny(QueueDefinition queue) {
        return ShardRouter.of(queue).stream()
                .anyMatch(shard -> shardRouter.groupOf(queue, shard).leads());
    }

    private PartReply send(QueueDefinition queue, Part part, MessageTraceContext trace, DataGroupMutation mutation) {
        try {
            var name = Integer.toString(part.shard().number());
            var send = new Send(part.shard(), trace.addTo(part.messages()), /* ordered= */ true);
            return new PartReply(part, submit(queue, mutation, name, send), null);
        } catch (ClusterException e) {
            return new PartReply(part, null, e);
        }
    }

    private DataGroupReply submit(QueueDefinition queue, DataGroupMutation mutation, String part, Send send) {
        long immediate = send.messages().stream()
                .filter(message -> message.delayMillis() <= 0)
                .count();
        waiters.invite(send.shard(), shardRouter.groupOf(queue, send.shard()), immediate);
        return shardRouter.submit(queue, mutation, part, send);
    }

    private static void note(QueueDefinition queue, PartReply reply, @Nullable SendResult[] results) {
        var places = reply.part().places();
        var failure = reply.failure();
        for (int i = 0; i < places.size(); i++) {
            results[places.get(i)] = reply.reply() != null
                    ? sendResult(
                            queue,
                            reply.part().shard(),
                            acceptances(reply.reply()).get(i))
                    : new SendResult(null, false, failure == null ? null : problem(failure));
        }
    }

    private static List<Acceptance> acceptances(DataGroupReply dataGroupReply) {
        return Results.expect(dataGroupReply.result(), Sent.class).messages();
    }

    private static SendResult sendResult(QueueDefinition queue, Shard shard, Acceptance acceptance) {
        var fate = acceptance.fate();
        return fate.isAccepted()
                ? new SendResult(
                        new MessageId(shard.number(), acceptance.message()), fate == SendOutcome.DUPLICATE, null)
                : new SendResult(null, false, QueueProblems.refused(queue.queue(), acceptance));
    }

    static Problem problem(ClusterException failure) {
        return switch (failure) {
            case NotLeaderException _, NoLeaderException _ -> repeatable(ProblemType.NO_LEADER, failure);
            case OverloadedException _ -> repeatable(ProblemType.OVERLOADED, failure);
            case NoRoomException full -> CapacityProblems.of(full);
            case OutcomeUnknownException _ -> repeatable(ProblemType.OUTCOME_UNKNOWN, failure);
        };
    }

    private static Problem repeatable(ProblemType type, ClusterException failure) {
        return Problem.of(type, failure.getMessage() + "; repeat the whole request under the same key");
    }
}

package io.holdfast.queue.service;

import io.holdfast.cluster.ClusterException;
import io.holdfast.queue.QueueCommand.Settle;
import io.holdfast.queue.QueueResult.SettleOutcome;
import io.holdfast.queue.QueueResult.Settled;
import io.holdfast.queue.Settlement;
import io.holdfast.queue.Settlement.Verdict;
import io.holdfast.web.ProblemException;
import io.holdfast.web.routing.DataGroupMutation;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/**
 * Decides whether received messages go to a retry or back to the queue. One attempt of a request can find its client
 * disconnected while another, at another node, replays the same messages. The release and the claim have the same
 * idempotency key, so the shard applies only the first, and no message goes to two consumers at once.
 */
@Component
public final class DeliveryClaims {

    private static final Logger LOG = LoggerFactory.getLogger(DeliveryClaims.class);

    private final ShardRouter shardRouter;

    DeliveryClaims(ShardRouter shardRouter) {
        this.shardRouter = shardRouter;
    }

    /**
     * Claims the messages of one receive command for this attempt, and restarts their visibility timeout.
     *
     * @return those that are still in flight
     */
    List<ReceivedMessage> claim(List<ReceivedMessage> batch, DataGroupMutation mutation) {
        return decide(batch, Verdict.EXTEND, mutation);
    }

    /** Requeues the messages of one receive command, or returns them if an attempt has already claimed them. */
    List<ReceivedMessage> releaseOrKeep(List<ReceivedMessage> batch, DataGroupMutation mutation) {
        return decide(batch, Verdict.UNSEEN, mutation);
    }

    private List<ReceivedMessage> decide(List<ReceivedMessage> batch, Verdict verdict, DataGroupMutation mutation) {
        if (batch.isEmpty()) {
            return batch;
        }
        var extension = command(batch, Verdict.EXTEND);
        var queue = batch.getFirst().queue();
        var reply = shardRouter.submit(queue, mutation, part(batch.getFirst()), command(batch, verdict));
        if (verdict == Verdict.UNSEEN && !reply.replayed()) {
            return List.of();
        }
        // A stored result may be that of a release.
        var result = reply.replayed() ? shardRouter.propose(queue, extension).result() : reply.result();
        if (!(result instanceof Settled(var outcomes))) {
            return List.of(); // the queue has been deleted
        }
        return IntStream.range(0, batch.size())
                .filter(index -> outcomes.get(index) == SettleOutcome.DONE)
                .mapToObj(batch::get)
                .toList();
    }

    /** Requeues messages as if they had not been delivered. */
    public void release(List<ReceivedMessage> messages) {
        release(messages, (first, command) -> shardRouter.propose(first.queue(), command));
    }

    /** Requeues messages as if they had not been delivered, unless an attempt of the request has claimed them. */
    public void releaseUnclaimed(List<ReceivedMessage> messages, DataGroupMutation mutation) {
        if (mutation.isRepeatable()) {
            release(messages, (first, command) -> shardRouter.submit(first.queue(), mutation, part(first), command));
        } else {
            release(messages);
        }
    }

    private static void release(List<ReceivedMessage> messages, BiConsumer<ReceivedMessage, Settle> submitter) {
        messages.stream().collect(Collectors.groupingBy(DeliveryClaims::part)).forEach((_, batch) -> {
            try {
                submitter.accept(batch.getFirst(), command(batch, Verdict.UNSEEN));
            } catch (ClusterException | ProblemException e) {
                LOG.debug(
                        "could not release undelivered messages shard={} messages={}: {}",
                        batch.getFirst().shard(),
                        batch.size(),
                        e.getMessage());
            }
        });
    }

    /** The messages of one receive command share a nonce. */
    private static String part(ReceivedMessage message) {
        return "c" + message.shard().number() + "."
                + Long.toHexString(message.lease().nonce());
    }

    private static Settle command(List<ReceivedMessage> batch, Verdict verdict) {
        var settlements = batch.stream()
                .map(ReceivedMessage::lease)
                .map(lease -> new Settlement(
                        lease.message(),
                        lease.lease(),
                        lease.nonce(),
                        verdict,
                        verdict == Verdict.EXTEND ? lease.visibilityMillis() : Settlement.BY_QUEUE,
                        null))
                .toList();
        return new Settle(batch.getFirst().shard(), settlements);
    }
}

package io.holdfast.queue.service;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.queue.MessageLease;
import io.holdfast.queue.QueueCommand.Receive;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueResult.Delivered;
import io.holdfast.queue.QueueResult.Reason;
import io.holdfast.queue.QueueResult.Refused;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.Results;
import io.holdfast.web.routing.DataGroupMutation;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Receives messages for consumers, first from the shards that this node leads, then from others, in random order. If
 * the local replica of a shard has no message, its leader is queried only as a last check before returning an empty
 * response.
 */
@Component
public final class MessageReceiver {

    /** How often a waiting receive checks whether its client is still connected. */
    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A shard, and how many messages can be received from it. */
    private record Candidate(Shard shard, long claimable) {}

    /** The messages that one command has received, and whether its result was replayed. */
    private record Delivery(List<ReceivedMessage> messages, boolean replayed) {}

    private final DeliveryClaims claims;
    private final ShardRouter shardRouter;
    private final ReceiveWaiters waiters;
    private final RecentConsumers consumers;
    private final SecureRandom random = new SecureRandom();

    MessageReceiver(ShardRouter shardRouter, ReceiveWaiters waiters, DeliveryClaims claims, RecentConsumers consumers) {
        this.claims = claims;
        this.shardRouter = shardRouter;
        this.waiters = waiters;
        this.consumers = consumers;
    }

    /** The messages that one request has received so far, and its limits. */
    private final class Collected {
        private final QueueDefinition queue;
        private final ReceiveOptions receiveOptions;
        private final DataGroupMutation mutation;
        private final List<ReceivedMessage> receivedMessages = new ArrayList<>();
        /** The number of commands of this request whose results each shard has stored. */
        private final Map<Shard, Integer> stored = new TreeMap<>();

        private int bytes;
        /** Why a shard returned nothing in the last round, although it may have messages. */
        private @Nullable RuntimeException failure;

        private Collected(QueueDefinition queue, ReceiveOptions receiveOptions, DataGroupMutation mutation) {
            this.queue = queue;
            this.receiveOptions = receiveOptions;
            this.mutation = mutation;
        }

        private boolean isFull() {
            return receivedMessages.size() >= receiveOptions.max() || bytes >= QueueLimits.SEND_BYTES_MAX;
        }

        /** Receives from one shard after the other, until the request is full or has the allowed number of messages. */
        private void fill(List<Shard> from, long allowance) {
            fill(from, allowance, DataGroup::submit);
        }

        /** Receives messages whose send has not been applied yet, so that the shard still looks empty. */
        private void fillThroughLog(List<Shard> from) {
            // A refusal does not end the wait, since a pause may end before it does.
            notingFailure(() -> fill(from, WaitLine.UNLIMITED, DataGroup::submitToLog));
        }

        private void fill(List<Shard> from, long allowance, ShardRouter.Submitter submitter) {
            failure = null;
            int max = (int) Math.min(receiveOptions.max(), allowance);
            for (var shard : from) {
                if (isFull() || receivedMessages.size() >= max) {
                    return;
                }
                try {
                    add(take(shard, max - receivedMessages.size(), submitter));
                } catch (ClusterException e) {
                    failure = e;
                } catch (ProblemException e) {
                    if (receivedMessages.isEmpty()) {
                        throw e;
                    }
                    return;
                }
            }
        }

        /**
         * Collects the messages of earlier attempts, which any shard may have delivered. A shard without a stored result
         * delivers new messages instead. Those that do not fit are requeued, unless another attempt has claimed them.
         * That precedes this attempt's claims, so that two attempts cannot each claim the surplus of the other.
         */
        private void recover(List<Shard> from) {
            var deliveries = new ArrayList<Delivery>();
            for (var shard : from) {
                int room = Math.max(1, receiveOptions.max() - count(deliveries));
                notingFailure(() -> deliveries.add(take(shard, room, DataGroup::submit)));
            }
            deliveries.sort(Comparator.comparing(Delivery::replayed).reversed());
            for (int left = deliveries.size(); left > 0 && count(deliveries) > receiveOptions.max(); left--) {
                var surplus = deliveries.removeLast().messages();
                notingFailure(() -> deliveries.addFirst(new Delivery(claims.releaseOrKeep(surplus, mutation), true)));
            }
            for (var delivery : deliveries) {
                if (isFull() || receivedMessages.size() + delivery.messages().size() > receiveOptions.max()) {
                    claims.releaseUnclaimed(delivery.messages(), mutation);
                } else if (!delivery.messages().isEmpty()) {
                    notingFailure(() -> add(delivery));
                }
            }
        }

        private static int count(List<Delivery> deliveries) {
            return deliveries.stream().mapToInt(one -> one.messages().size()).sum();
        }

        private void notingFailure(Runnable step) {
            try {
                step.run();
            } catch (ClusterException | ProblemException e) {
                failure = e;
            }
        }

        private Delivery take(Shard shard, int max, ShardRouter.Submitter submitter) {
            try {
                return deliver(shard, max, submitter);
            } catch (UndeliverableException e) {
                throw requeue(e, mutation);
            }
        }

        /**
         * Receives from one shard. The idempotency keys of stored results are numbered without gaps, so that a retry finds
         * them all. An empty result that was replayed is not final, so the shard is asked again.
         */
        private Delivery deliver(Shard shard, int max, ShardRouter.Submitter submitter) {
            while (true) {
                int number = stored.getOrDefault(shard, 0) + 1;
                var command = command(shard, receiveOptions, max, QueueLimits.SEND_BYTES_MAX - bytes, mutation);
                var reply =
                        shardRouter.submit(queue, mutation, "r" + shard.number() + "." + number, command, submitter);
                if (reply.replayed()
                        || (reply.sequence() != 0 && !reply.result().isTemporary())) {
                    stored.put(shard, number);
                }
                var leases = reply.result() instanceof Refused ? List.<MessageLease>of() : leases(reply);
                var messages = ReceivedMessages.of(queue, shard, leases, reply, mutation.memory());
                boolean isEmpty = receiveOptions.isRetry() ? messages.isEmpty() : leases.isEmpty();
                if (reply.replayed() && isEmpty) {
                    continue;
                }
                if (reply.result() instanceof Refused(var reason)) {
                    failure = new ProblemException(QueueProblems.refused(queue.queue(), reason));
                    if (reason != Reason.TOO_MANY_IN_FLIGHT) {
                        throw failure;
                    }
                }
                return new Delivery(messages, reply.replayed());
            }
        }

        /**
         * The messages received.
         *
         * @throws RuntimeException if there are none and a shard could not be asked
         */
        private List<ReceivedMessage> result() {
            if (receivedMessages.isEmpty() && failure != null) {
                throw failure;
            }
            return receivedMessages;
        }

        private void add(Delivery delivery) {
            if (delivery.replayed()) {
                mutation.replayed();
            }
            // A late retry releases what does not fit, so a retry also claims new messages. If its client has
            // disconnected, that would only keep them from being requeued.
            var messages = receiveOptions.isRetry() && mutation.isClientThere()
                    ? claims.claim(delivery.messages(), mutation)
                    : claimed(delivery.messages(), delivery.replayed(), receiveOptions, mutation);
            for (var receivedMessage : messages) {
                receivedMessages.add(receivedMessage);
                bytes += receivedMessage.envelope().body().length;
            }
        }
    }

    /**
     * Receives messages; returns none if there are none within the wait.
     *
     * @throws ProblemException if receiving is paused, or too many messages are in flight or receives are waiting
     */
    public List<ReceivedMessage> receive(
            QueueDefinition queue, ReceiveOptions receiveOptions, DataGroupMutation mutation) {
        mutation.check();
        shardRouter.announceLeader(queue, mutation);
        var activity = recordConsumer(queue, receiveOptions, mutation);
        var received = new Collected(queue, receiveOptions, mutation);
        var groups = groups(queue, receiveOptions);
        var from = List.copyOf(groups.keySet());
        if (receiveOptions.isRetry()) {
            received.recover(order(queue, from, false));
            return received.result();
        }
        boolean there = receiveOptions.waitMillis() == 0 || await(received, groups, activity);
        if (there && received.receivedMessages.isEmpty()) {
            waiters.yieldToWaiters(queue.queue(), groups, receiveOptions.max());
            received.fill(order(queue, from, false), WaitLine.UNLIMITED);
        }
        return received.result();
    }

    /** Adds the caller to the consumers of the queue. */
    RecentConsumers.Activity recordConsumer(
            QueueDefinition queue, ReceiveOptions receiveOptions, DataGroupMutation mutation) {
        return consumers.record(
                queue.birth(), receiveOptions.consumer(), mutation.caller().address());
    }

    /** Whether a receive with these options could take a message that is due to a waiting one. */
    boolean wouldOvertake(QueueDefinition queue, ReceiveOptions receiveOptions) {
        return waiters.allowance(queue.queue(), groups(queue, receiveOptions)) < receiveOptions.max();
    }

    /** The shards to receive from, and their data groups. */
    private Map<Shard, DataGroup> groups(QueueDefinition queue, ReceiveOptions receiveOptions) {
        var shards = receiveOptions.shard() == null
                ? ShardRouter.of(queue)
                : List.of(ShardRouter.of(queue, receiveOptions.shard()));
        return shards.stream().collect(Collectors.toMap(shard -> shard, shard -> shardRouter.groupOf(queue, shard)));
    }

    /** Waits until a message was received or the timeout expires. Returns whether the client is still connected. */
    private boolean await(Collected received, Map<Shard, DataGroup> groups, RecentConsumers.Activity activity) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(received.receiveOptions.waitMillis());
        var from = List.copyOf(groups.keySet());
        received.fill(withMessages(received.queue, from), waiters.allowance(received.queue.queue(), groups));
        if (!received.receivedMessages.isEmpty()) {
            return true;
        }
        activity.beginWait();
        try (var waiter = waiters.enter(received.queue.queue(), groups)) {
            boolean isInvited = false;
            while (!waiters.isClosed()) {
                if (isInvited) {
                    received.fillThroughLog(from);
                } else {
                    received.fill(withMessages(received.queue, from), waiter.allowance());
                }
                long left = end - System.nanoTime();
                if (!received.receivedMessages.isEmpty() || left <= 0) {
                    break;
                }
                isInvited = waiter.await(Math.min(left, PROBE_NANOS));
                if (!received.mutation.isClientThere()) {
                    return false;
                }
            }
        } finally {
            activity.endWait();
        }
        return true;
    }

    /** The shards that have messages according to the local replicas. */
    private List<Shard> withMessages(QueueDefinition queue, List<Shard> from) {
        return order(queue, from, true);
    }

    /**
     * Orders shards: those led by this node first, and each kind at random, so that no shard is always last. Of the
     * first two, the one with more messages comes first.
     */
    private List<Shard> order(QueueDefinition queue, List<Shard> from, boolean onlyWithMessages) {
        var local = new ArrayList<Candidate>();
        var remote = new ArrayList<Candidate>();
        var empty = new ArrayList<Candidate>();
        for (var shard : from) {
            var group = shardRouter.groupOf(queue, shard);
            long claimable = ShardRouter.localAvailability(group, shard);
            boolean leads = group.leads();
            var candidate = new Candidate(shard, claimable);
            if (claimable == 0) {
                empty.add(candidate);
            } else {
                (leads ? local : remote).add(candidate);
            }
        }
        var ordered = new ArrayList<Shard>();
        shuffled(local).forEach(candidate -> ordered.add(candidate.shard()));
        shuffled(remote).forEach(candidate -> ordered.add(candidate.shard()));
        if (!onlyWithMessages) {
            shuffled(empty).forEach(candidate -> ordered.add(candidate.shard()));
        }
        return ordered;
    }

    private static List<Candidate> shuffled(List<Candidate> candidates) {
        if (candidates.size() > 1) {
            Collections.shuffle(candidates, ThreadLocalRandom.current());
            if (candidates.get(1).claimable() > candidates.get(0).claimable()) {
                Collections.swap(candidates, 0, 1);
            }
        }
        return candidates;
    }

    /** Builds the receive command for a shard. */
    Receive command(Shard shard, ReceiveOptions receiveOptions, int max, int bytesMax, DataGroupMutation mutation) {
        var principal = mutation.caller().principal();
        long nonce = MessageReceipt.nonce(random.nextLong(), principal);
        return RequestInput.valid(() -> new Receive(
                shard,
                max,
                bytesMax,
                receiveOptions.visibilityMillis(),
                receiveOptions.consumer(),
                nonce,
                receiveOptions.onePerGroup(),
                receiveOptions.prefetches()));
    }

    private static List<MessageLease> leases(DataGroupReply dataGroupReply) {
        return Results.expect(dataGroupReply.result(), Delivered.class).leases();
    }

    /** Requeues the messages as if they had not been delivered, and returns the refusal of the request. */
    ProblemException requeue(UndeliverableException undeliverable, DataGroupMutation mutation) {
        claims.releaseUnclaimed(undeliverable.toRequeue(), mutation);
        return undeliverable.refusal();
    }

    /** Returns the messages of one command that this attempt may deliver; see {@link DeliveryClaims}. */
    List<ReceivedMessage> claimed(
            List<ReceivedMessage> batch, boolean replayed, ReceiveOptions receiveOptions, DataGroupMutation mutation) {
        if (replayed && receiveOptions.requeues() && !mutation.isClientThere()) {
            return List.of(); // a claim would keep the attempt that took them from requeuing them
        }
        return replayed && (receiveOptions.isRetry() || receiveOptions.requeues())
                ? claims.claim(batch, mutation)
                : batch;
    }
}

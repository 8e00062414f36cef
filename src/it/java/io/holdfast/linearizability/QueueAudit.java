package io.holdfast.linearizability;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks a queue: every accepted message is delivered until it is acked, no unsent or already acked message is
 * delivered, no two consumers hold the same message or message group at the same time, and each message group is
 * delivered in order.
 *
 * <p>Messages are classified as in RabbitMQ's Jepsen test: <em>lost</em>, <em>duplicated</em>, <em>unexpected</em> and
 * <em>recovered</em> (delivered although the send request got no response).
 */
public final class QueueAudit {

    private final Map<String, Message> messages = new TreeMap<>();
    private final List<Delivery> deliveries = new ArrayList<>();
    private final List<String> unexpected = new ArrayList<>();

    /** A sent message, which is identified by its content. */
    public final class Message {

        private final String content;
        private final @Nullable String group;
        private final int order;
        private final List<Delivery> deliveries = new ArrayList<>();
        private final Set<String> ids = new TreeSet<>();
        private List<Message> copies = List.of();
        private boolean acknowledged;
        private boolean refused;
        private boolean dead;
        private long ackedNanos = Long.MAX_VALUE;

        private Message(String content, @Nullable String group, int order) {
            this.content = content;
            this.group = group;
            this.order = order;
        }

        /** Records that the queue accepted the message. */
        public void acknowledged() {
            synchronized (QueueAudit.this) {
                acknowledged = true;
            }
        }

        /** Records that the queue refused the message. */
        public void refused() {
            synchronized (QueueAudit.this) {
                refused = true;
            }
        }

        @Override
        public String toString() {
            return content;
        }
    }

    /** A delivery of a message to a consumer. */
    public final class Delivery {

        private final Message message;
        private final String consumer;
        private final int attempt;
        private final long askedNanos;
        private final long toldNanos;
        private final long hiddenUntilNanos;
        private long settlingNanos = Long.MAX_VALUE;

        private Delivery(Message message, String consumer, int attempt, Times times) {
            this.message = message;
            this.consumer = consumer;
            this.attempt = attempt;
            this.askedNanos = times.askedNanos();
            this.toldNanos = times.toldNanos();
            this.hiddenUntilNanos = times.askedNanos() + times.visibilityNanos();
        }

        /** Records that the consumer is about to settle the message. Call it just before the request is sent. */
        public void settling(long nowNanos) {
            synchronized (QueueAudit.this) {
                settlingNanos = Math.min(settlingNanos, nowNanos);
            }
        }

        /** Records that the queue confirmed the ack. */
        public void acked(long nowNanos) {
            synchronized (QueueAudit.this) {
                message.ackedNanos = Math.min(message.ackedNanos, nowNanos);
            }
        }

        /** The time until which no other consumer may receive the message. */
        private long exclusiveUntil() {
            return Math.min(settlingNanos, hiddenUntilNanos);
        }

        @Override
        public String toString() {
            return "%s at %s, attempt %d, requested at %,d us, received at %,d us"
                    .formatted(message, consumer, attempt, askedNanos / 1_000, toldNanos / 1_000);
        }
    }

    /** The request and response times of a receive, and the visibility timeout of its messages. */
    public record Times(long askedNanos, long toldNanos, long visibilityNanos) {}

    /**
     * Records a message. Call it before the message is sent.
     *
     * @param order the position within its message group, whose messages are sent sequentially
     */
    public synchronized Message sending(String content, @Nullable String group, int order) {
        var message = new Message(content, group, order);
        if (messages.putIfAbsent(content, message) != null) {
            throw new IllegalArgumentException(content + " was sent before");
        }
        return message;
    }

    /** Records that these messages are the copies of one publication. */
    public synchronized void allOrNone(List<Message> copies) {
        copies.forEach(message -> message.copies = copies);
    }

    /** Records a delivery. If the message was never sent, records a violation and returns null. */
    public synchronized @Nullable Delivery delivered(
            String content, String id, String consumer, int attempt, Times times) {
        var message = messages.get(content);
        if (message == null) {
            unexpected.add(content + " was delivered to " + consumer + ", but was never sent");
            return null;
        }
        var delivery = new Delivery(message, consumer, attempt, times);
        message.ids.add(id);
        message.deliveries.add(delivery);
        deliveries.add(delivery);
        return delivery;
    }

    /** Records that the message is a dead letter. */
    public synchronized void dead(String content) {
        var message = messages.get(content);
        if (message != null) {
            message.dead = true;
        }
    }

    public synchronized int sent() {
        return (int) messages.values().stream().filter(it -> it.acknowledged).count();
    }

    public synchronized int deliveries() {
        return deliveries.size();
    }

    /** How many accepted messages are neither acked nor dead letters. */
    public synchronized int outstanding() {
        return (int) messages.values().stream()
                .filter(it -> it.acknowledged && it.ackedNanos == Long.MAX_VALUE && !it.dead)
                .count();
    }

    /** Messages that were never delivered, although they were accepted or another copy was delivered. */
    public synchronized List<String> lost() {
        return messages.values().stream()
                .filter(it -> it.acknowledged || it.copies.stream().anyMatch(copy -> !copy.deliveries.isEmpty()))
                .filter(it -> it.deliveries.isEmpty() && !it.dead)
                .map(Message::toString)
                .toList();
    }

    /** Messages that were delivered more than once, which at-least-once delivery allows. */
    public synchronized int duplicated() {
        return (int) messages.values().stream()
                .filter(it -> it.deliveries.size() > 1)
                .count();
    }

    /** Messages that were delivered although their send request got no response. */
    public synchronized int recovered() {
        return (int) messages.values().stream()
                .filter(it -> !it.acknowledged && !it.deliveries.isEmpty())
                .count();
    }

    /** All violations. */
    public synchronized List<String> findings() {
        var findings = new ArrayList<>(unexpected);
        lost().forEach(it -> findings.add("lost: " + it));
        for (var message : messages.values()) {
            examine(message, findings);
        }
        addSharedPossession(findings);
        addBrokenOrder(findings);
        return findings;
    }

    private static void examine(Message message, List<String> findings) {
        if (message.ids.size() > 1) {
            findings.add("%s was enqueued more than once, as %s".formatted(message, message.ids));
        }
        if (message.refused && !message.deliveries.isEmpty()) {
            findings.add(message + " was refused but delivered");
        }
        var attempts = new TreeMap<Integer, Delivery>();
        for (var delivery : message.deliveries) {
            var earlier = attempts.put(delivery.attempt, delivery);
            if (earlier != null) {
                findings.add("not marked as a redelivery: %s, after %s".formatted(delivery, earlier));
            }
            if (delivery.askedNanos > message.ackedNanos) {
                findings.add("delivered after it was acked: " + delivery);
            }
        }
    }

    /** Finds overlapping deliveries of the same message or message group, except for those of one response. */
    private void addSharedPossession(List<String> findings) {
        var byOwner = new TreeMap<String, List<Delivery>>();
        for (var delivery : deliveries) {
            var group = delivery.message.group;
            var owner = group == null ? "message " + delivery.message.content : "group " + group;
            byOwner.computeIfAbsent(owner, _ -> new ArrayList<>()).add(delivery);
        }
        byOwner.forEach((owner, all) -> {
            all.sort(Comparator.comparingLong(it -> it.toldNanos));
            Delivery longest = null;
            for (var delivery : all) {
                if (delivery.toldNanos > delivery.hiddenUntilNanos) {
                    // The visibility timeout may have expired before the response arrived.
                    continue;
                }
                if (longest != null
                        && delivery.askedNanos != longest.askedNanos
                        && delivery.toldNanos < longest.exclusiveUntil()) {
                    findings.add("%s has two consumers: %s, and %s".formatted(owner, longest, delivery));
                }
                if (longest == null || delivery.exclusiveUntil() > longest.exclusiveUntil()) {
                    longest = delivery;
                }
            }
        });
    }

    /** Finds messages whose first delivery came after that of a later message of their group. */
    private void addBrokenOrder(List<String> findings) {
        var byGroup = new TreeMap<String, List<Delivery>>();
        for (var message : messages.values()) {
            if (message.group != null && !message.deliveries.isEmpty()) {
                var first = message.deliveries.stream()
                        .min(Comparator.comparingLong(it -> it.toldNanos))
                        .orElseThrow();
                byGroup.computeIfAbsent(message.group, _ -> new ArrayList<>()).add(first);
            }
        }
        byGroup.values().forEach(firsts -> {
            firsts.sort(Comparator.comparingLong(it -> it.toldNanos));
            Delivery latest = null;
            for (var first : firsts) {
                if (latest != null
                        && first.message.order < latest.message.order
                        && first.askedNanos > latest.toldNanos) {
                    findings.add("out of order: %s, after %s".formatted(first, latest));
                }
                if (latest == null || first.message.order > latest.message.order) {
                    latest = first;
                }
            }
        });
    }
}

package io.holdfast.client;

import io.holdfast.client.Settlement.Kind;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A received message, which is hidden from other consumers until its visibility timeout expires. Settle it with {@link
 * #acknowledge()}, {@link #fail}, {@link #release()} or {@link #bury}, or call {@link #extend} for more time. These
 * methods throw a {@link HoldfastException} with the code {@code stale-receipt} if the message has been redelivered.
 */
public final class ReceivedMessage {

    /** The maximum length of a reason that the server accepts. */
    private static final int REASON_MAX = 255;

    final MessageQueue queue;
    final Delivery delivery;

    /** Whether the cluster may know that the processing of this prefetched message has begun. */
    volatile boolean isStarted;

    private final JsonObject message;
    private final Content body;
    private volatile boolean isSettled;

    ReceivedMessage(MessageQueue queue, JsonObject message, long sentNanos) {
        this.queue = queue;
        this.message = message;
        body = Content.decode(message, "body");
        delivery = new Delivery(this, sentNanos);
    }

    /** Returns the id of the message, as returned to the sender. */
    public String id() {
        return message.text("id");
    }

    /** Returns the body, byte for byte as it was sent. */
    public Content body() {
        return body;
    }

    /** Returns the message group, or an empty string if there is none. */
    public String group() {
        return message.text("group");
    }

    /** Returns the attributes that the sender set. */
    public Map<String, String> attributes() {
        var attributes = new LinkedHashMap<String, String>();
        message.object("attributes").members().forEach((name, value) -> attributes.put((String) name, (String) value));
        return attributes;
    }

    /** Returns the subject under which the message was published, or an empty string. */
    public String subject() {
        return attribute(Message.SUBJECT);
    }

    String attribute(String name) {
        return message.object("attributes").text(name);
    }

    /**
     * Sends a reply to the queue in the attribute {@code reply-to}, with this message's {@code correlation-id}. This
     * does not settle the message.
     *
     * @return false if no reply was requested, or the queue of the {@link Requester} no longer exists
     */
    public boolean reply(Message reply) {
        var address = attribute(Message.REPLY_TO);
        var id = attribute(Message.CORRELATION_ID);
        if (address.isEmpty()) {
            return false;
        }
        try {
            queue.queues.get(address).send(id.isEmpty() ? reply : reply.attribute(Message.CORRELATION_ID, id));
            return true;
        } catch (HoldfastException e) {
            if (!e.code().equals("queue-unknown")) {
                throw e;
            }
            return false;
        }
    }

    /** Returns the number of deliveries, including this one. */
    public int attempt() {
        return (int) message.number("attempt", 1);
    }

    /**
     * Returns a fencing token that increases with each delivery in the message group. A resource that rejects lower
     * tokens is protected from a consumer whose message has been redelivered.
     */
    public long fence() {
        return message.token("fence");
    }

    /** Returns the visibility timeout with which the message was received. */
    public Duration visibility() {
        return Duration.ofMillis(message.number("visibilityMillis", 30_000));
    }

    /**
     * Extends the visibility timeout in the background until the message is settled or {@linkplain #isLost lost}. If a
     * third of the timeout has passed since the receive was sent, this method waits for the first extension. Further
     * calls have no effect.
     *
     * @param onLost called once, on a thread of the client, if the message is lost. Unless this process is paused, that
     *     happens before the visibility timeout expires, even if the cluster cannot be reached
     */
    public void keepHidden(Runnable onLost) {
        keepHidden(Wait.FOREVER, onLost);
    }

    /**
     * Like {@link #keepHidden(Runnable)}, but the message is also lost after the timeout. Unless it is settled, it is
     * redelivered when the last extension expires. If the message is already kept hidden with the same listener and
     * without a timeout, the timeout begins now.
     *
     * @throws IllegalArgumentException if the timeout is not positive
     */
    public void keepHidden(Duration timeout, Runnable onLost) {
        if (timeout.isZero() || timeout.isNegative()) {
            throw new IllegalArgumentException("the timeout must be positive, but is " + timeout);
        }
        delivery.keepHidden(timeout, onLost);
    }

    /**
     * Returns whether {@link #keepHidden} has given up, so that work on the message should stop: the receipt is stale,
     * no extension was confirmed for four fifths of the visibility timeout, its timeout has passed, or the client was
     * closed. A lost message can still be settled for as long as the server accepts its receipt.
     */
    public boolean isLost() {
        return delivery.isLost();
    }

    /** Returns whether the message is still hidden from other consumers. */
    boolean endPrefetch() {
        return delivery.endPrefetch();
    }

    void stopRenewal() {
        delivery.stop();
    }

    /** Returns the receipt, with which another program can settle this delivery through the HTTP API. */
    public String receipt() {
        return message.text("receipt");
    }

    private void settle(Kind kind, Map<String, ?> options) {
        stopRenewal();
        queue.settle(new Settlement(kind, receipt(), options));
        markSettled();
    }

    void markSettled() {
        isSettled = true;
    }

    /** Returns whether this delivery has been successfully acknowledged, failed, released or buried. */
    public boolean isSettled() {
        return isSettled;
    }

    /** Acknowledges the message, which deletes it. */
    public void acknowledge() {
        settle(Kind.ACKNOWLEDGE, Map.of());
    }

    /**
     * Reports a failure. The message is redelivered after the queue's backoff, or becomes a dead letter if it has
     * failed too often.
     */
    public void fail(String reason) {
        settle(Kind.FAIL, reasonBody(reason));
    }

    /** Reports a failure, with a redelivery delay that replaces the queue's backoff. */
    public void fail(String reason, Duration delay) {
        var body = reasonBody(reason);
        body.put("delay", Request.duration(delay));
        settle(Kind.FAIL, body);
    }

    /** Returns the message to the queue immediately, without counting a failure. */
    public void release() {
        settle(Kind.RELEASE, Map.of());
    }

    /** Returns the message to the queue without counting a failure. It is redelivered after the delay. */
    public void release(Duration delay) {
        settle(Kind.RELEASE, Map.of("delay", Request.duration(delay)));
    }

    /** Makes the message a dead letter immediately. Use this for messages that can never be processed. */
    public void bury(String reason) {
        settle(Kind.BURY, reasonBody(reason));
    }

    /** Accepts null and truncates long reasons, so that any exception message can be passed. */
    private static Map<String, Object> reasonBody(String reason) {
        var body = new HashMap<String, Object>();
        if (reason != null) {
            body.put("reason", reason.substring(0, Math.min(reason.length(), REASON_MAX)));
        }
        return body;
    }

    /** Keeps the message hidden from other consumers for the given time from now. */
    public void extend(Duration visibility) {
        delivery.extend(visibility);
    }

    Settlement extension() {
        return extension(visibility());
    }

    Settlement extension(Duration visibility) {
        return new Settlement(Kind.EXTEND, receipt(), Map.of("visibility", Request.duration(visibility)));
    }

    @Override
    public String toString() {
        return "ReceivedMessage[" + id() + " from " + queue.name() + ", " + body + "]";
    }
}

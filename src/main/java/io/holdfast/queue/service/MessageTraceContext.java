package io.holdfast.queue.service;

import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueLimits;
import io.holdfast.web.RequestTrace;
import io.holdfast.web.routing.DataGroupMutation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Copies the W3C trace context of a send request to the attributes of its messages. The context is not part of a
 * message's fingerprint, because a retry has another one, and it is omitted where it would exceed a size limit.
 */
final class MessageTraceContext {

    private static final Pattern PARENT =
            Pattern.compile("(?!ff)[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}");
    private static final Pattern STATE = Pattern.compile("[ -~]{1,512}");

    /** Up to this size, percent-encoded attributes fit in the headers of a raw receive. */
    private static final int ATTRIBUTE_BYTES_MAX = 3 * 1_024;

    private static final MessageTraceContext NONE = new MessageTraceContext(Map.of(), 0);

    private final Map<String, String> context;
    private final long shardBytesMax;

    private MessageTraceContext(Map<String, String> context, long shardBytesMax) {
        this.context = context;
        this.shardBytesMax = shardBytesMax;
    }

    /** Must be called on the request's thread. An invalid header counts as absent, as the standard requires. */
    static MessageTraceContext of(DataGroupMutation mutation, long shardBytesMax) {
        var parent = mutation.header(RequestTrace.PARENT);
        if (parent == null || !PARENT.matcher(parent).matches()) {
            return NONE;
        }
        var state = mutation.header(RequestTrace.STATE);
        return new MessageTraceContext(
                state != null && STATE.matcher(state).matches()
                        ? Map.of(RequestTrace.PARENT, parent, RequestTrace.STATE, state)
                        : Map.of(RequestTrace.PARENT, parent),
                shardBytesMax);
    }

    /** Adds the context to the messages for one shard, unless they have their own. */
    List<NewMessage> addTo(List<NewMessage> messages) {
        if (context.isEmpty()) {
            return messages;
        }
        var traced = messages.stream().map(this::addTo).toList();
        long bytes = traced.stream()
                .mapToLong(message -> message.payload().bytes().length)
                .sum();
        return bytes <= Math.min(shardBytesMax, QueueLimits.SEND_BYTES_MAX) ? traced : messages;
    }

    private NewMessage addTo(NewMessage message) {
        var envelope = Envelope.fromPayload(message.payload());
        var attributes = new TreeMap<>(envelope.attributes());
        if (attributes.containsKey(RequestTrace.PARENT)
                || attributes.containsKey(Envelope.CLOUD_EVENT + RequestTrace.PARENT)
                || attributes.size() + context.size() > Envelope.ATTRIBUTES_MAX) {
            return message;
        }
        context.forEach(attributes::putIfAbsent);
        var payload = new Envelope(envelope.contentType(), attributes, envelope.body()).toPayload();
        if (payload.bytes().length
                > Math.min(QueueLimits.PAYLOAD_BYTES_MAX, envelope.body().length + ATTRIBUTE_BYTES_MAX)) {
            return message;
        }
        return new NewMessage(
                message.group(),
                message.deduplicationId(),
                message.fingerprint(),
                message.priority(),
                message.delayMillis(),
                message.ttlMillis(),
                payload);
    }
}

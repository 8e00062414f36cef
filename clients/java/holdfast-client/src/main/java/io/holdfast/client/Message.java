package io.holdfast.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** A message to send to a queue. Instances are immutable; each method returns a modified copy. */
public final class Message {

    private static final Map<String, String> HEADERS = Map.of(
            "group", "Holdfast-Group",
            "deduplicationId", "Holdfast-Deduplication-Id",
            "priority", "Holdfast-Priority",
            "delay", "Holdfast-Delay",
            "ttl", "Holdfast-Ttl");

    private final Content body;
    private final Settings options;
    private final Settings attributes;

    private Message(Content body, Settings options, Settings attributes) {
        this.body = body;
        this.options = options;
        this.attributes = attributes;
    }

    /** Returns a message with the given body and no options. */
    public static Message of(Content body) {
        return new Message(body, Settings.NONE, Settings.NONE);
    }

    /** Sets the message group. Messages of one group are delivered in the order in which they were sent. */
    public Message group(String name) {
        return with("group", name);
    }

    /** Sets an id by which the queue drops duplicates within its deduplication window, 10 minutes by default. */
    public Message deduplicationId(String id) {
        return with("deduplicationId", id);
    }

    /** Sets the priority, from 0 to 9. Higher priorities are delivered first. A message in a group cannot have one. */
    public Message priority(int priority) {
        return with("priority", priority);
    }

    /** Sets the delay before the message can be received. */
    public Message delay(Duration time) {
        return with("delay", time);
    }

    /** Sets the time to live, counted from when the message can be received. */
    public Message ttl(Duration time) {
        return with("ttl", time);
    }

    /** Adds an attribute. Consumers see its name in lower case. */
    public Message attribute(String name, String value) {
        return new Message(body, options, attributes.with(name, value));
    }

    private Message with(String option, Object value) {
        return new Message(body, options.with(option, value), attributes);
    }

    Request toRequest(String path) {
        var request = Request.post(path, body.bytes(), body.type());
        options.members().forEach((name, value) -> request.header(HEADERS.get(name), Request.encode(value.toString())));
        attributes
                .members()
                .forEach((name, value) ->
                        request.header("Holdfast-Attribute-" + name, Request.encode(value.toString())));
        return request;
    }

    Map<String, Object> toBatchItem() {
        var item = new LinkedHashMap<>(options.members());
        item.put("base64", body.base64());
        item.put("contentType", body.type());
        item.put("attributes", attributes.members());
        return item;
    }
}

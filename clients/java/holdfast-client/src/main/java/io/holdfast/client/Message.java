package io.holdfast.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** A message to send to a queue or topic. Instances are immutable; each method returns a modified copy. */
public final class Message {

    static final String SUBJECT = "subject";
    static final String REPLY_TO = "reply-to";
    static final String CORRELATION_ID = "correlation-id";

    private static final Map<String, String> HEADERS = Map.of(
            "group", "Holdfast-Group",
            "deduplicationId", "Holdfast-Deduplication-Id",
            "priority", "Holdfast-Priority",
            "delay", "Holdfast-Delay",
            "ttl", "Holdfast-Ttl");

    /** Far below the server's limit on headers, even if every character is percent-encoded. */
    private static final int SHORT_METADATA_CHARS = 700;

    private static final Pattern PLAIN_TYPE = Pattern.compile("(?!(?i)application/cloudevents)[!-~]([ -~]*[!-~])?");
    private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z0-9._-]+");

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

    /**
     * Sets an id by which the queue drops duplicates within its deduplication window, 10 minutes by default. A different
     * message with the same id is rejected with the code {@code deduplication-id-reused}.
     */
    public Message deduplicationId(String id) {
        return with("deduplicationId", id);
    }

    /** Sets the priority, from 0 to 9. Higher priorities are delivered first. Ordered groups have no priorities. */
    public Message priority(int priority) {
        return with("priority", priority);
    }

    /** Sets the delay before the message can be received. Sending fails if it is negative. */
    public Message delay(Duration time) {
        return with("delay", time);
    }

    /** Sets the time to live, counted from when the message can be received. It must be positive. */
    public Message ttl(Duration time) {
        return with("ttl", Request.lifetime(time));
    }

    /** Lifts the queue's time to live for this message. If the queue has one, the message gets the maximum of 365 days. */
    public Message neverExpires() {
        return with("ttl", Duration.ZERO);
    }

    /** Adds an attribute. Consumers see its name in lower case. */
    public Message attribute(String name, String value) {
        return new Message(body, options, attributes.with(name, value));
    }

    /** Returns the attributes, with their names in lower case. */
    public Map<String, String> attributes() {
        var all = new LinkedHashMap<String, String>();
        attributes.members().forEach((name, value) -> all.put(name.toLowerCase(Locale.ROOT), value.toString()));
        return all;
    }

    Content body() {
        return body;
    }

    Optional<String> option(String name) {
        return Optional.ofNullable(options.members().get(name)).map(Object::toString);
    }

    /** Sets the attribute {@code subject}, by which a topic selects subscriptions: words separated by dots. */
    public Message subject(String subject) {
        return attribute(SUBJECT, subject);
    }

    Optional<String> subject() {
        return Optional.ofNullable((String) attributes.members().get(SUBJECT));
    }

    Message withoutSubject() {
        var others = new LinkedHashMap<>(attributes.members());
        others.remove(SUBJECT);
        return new Message(body, options, new Settings(others));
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

    /** Returns the name of the group, or an empty string. */
    String groupName() {
        return (String) options.members().getOrDefault("group", "");
    }

    /** Returns the approximate size in bytes. */
    int size() {
        return body.bytes().length + metadataChars();
    }

    private int metadataChars() {
        int chars = body.type().length();
        for (var value : options.members().values()) {
            chars += value.toString().length();
        }
        for (var attribute : attributes.members().entrySet()) {
            chars += attribute.getKey().length()
                    + attribute.getValue().toString().length();
        }
        return chars;
    }

    /**
     * Returns whether the server certainly treats this message alike in a batch and alone. Only alone is it subject to
     * the rules for headers, parsed as a CloudEvent, and checked for unpaired surrogates in JSON.
     */
    boolean isSameInBatch() {
        var names = attributes.members().keySet();
        return metadataChars() <= SHORT_METADATA_CHARS
                && hasPlainType()
                && names.stream().allMatch(name -> PLAIN_NAME.matcher(name).matches())
                && names.stream()
                                .map(name -> name.toLowerCase(Locale.ROOT))
                                .distinct()
                                .count()
                        == names.size()
                && !(body.type().toLowerCase(Locale.ROOT).contains("json") && mayHaveSurrogate(body.bytes()));
    }

    /** Returns whether the content type is a valid header, and not that of a CloudEvent. */
    boolean hasPlainType() {
        return PLAIN_TYPE.matcher(body.type()).matches();
    }

    /** Looks for the start of a surrogate, as a JSON escape or in UTF-8. */
    private static boolean mayHaveSurrogate(byte[] json) {
        for (int at = 0; at + 2 < json.length; at++) {
            boolean isEscaped = json[at] == '\\' && json[at + 1] == 'u' && (json[at + 2] | ' ') == 'd';
            if (isEscaped || (json[at] == (byte) 0xed && (json[at + 1] & 0xff) >= 0xa0)) {
                return true;
            }
        }
        return false;
    }

    Map<String, Object> toBatchItem() {
        var item = new LinkedHashMap<>(options.members());
        item.put("base64", body.base64());
        item.put("contentType", body.type());
        item.put("attributes", attributes.members());
        return item;
    }
}

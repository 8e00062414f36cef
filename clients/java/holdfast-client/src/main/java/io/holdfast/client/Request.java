package io.holdfast.client;

import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/** A request to the cluster, independent of the node that receives it. */
final class Request {

    /** Accepts every response that a retry would not change. */
    static final int ANY_STATUS = -1;

    /** The characters that HTTP does not allow in a header name. */
    private static final String SEPARATORS = "\"(),/:;<=>?@[\\]{}";

    private static final String API = "/api/v1/";
    private static final String QUEUES = API + "queues/";
    private static final String TOPICS = API + "topics/";
    private static final Pattern DOT_SEGMENT = Pattern.compile("/\\.\\.?([/?]|$)");

    /** Shared by all retries, so that a change takes effect only once; null if none is sent. */
    private String idempotencyKey;

    private boolean isChange;
    private boolean prefersLeader;

    /** The name of the node that can serve the request without forwarding it; empty if none is known. */
    private String preferredNode = "";

    private final String method;
    private final String target;
    private final Map<String, String> headers = new LinkedHashMap<>();
    private byte[] body;
    private String bulkhead;

    /** How long the server may hold the request. */
    Duration hold = Duration.ZERO;

    /** How long to retry the request; null for the client's request limit. */
    Duration limit;

    /** Whether an attempt with an unknown outcome is retried for the whole limit, whatever the caller's deadline. */
    boolean outlastsDeadline;

    /** If positive, the request is not retried, because it is this one of the attempts that its caller overlaps. */
    int overlappingAttempt;

    /** An error status that is returned instead of thrown; 0 for none. */
    int accepted;

    /** Whether a node may have processed the request, for a caller that was interrupted while sending it. */
    boolean mayHaveTakenEffect;

    /** Whether an attempt has ended without a definite response, so that a later rejection proves nothing. */
    boolean isUncertain;

    /** Whether an attempt has run out of time, while connecting or while waiting for the response. */
    boolean hasTimedOut;

    private Request(String method, String target) {
        this.method = method;
        this.target = target;
        isChange = !method.equals("GET");
        idempotencyKey = isChange ? UUID.randomUUID().toString() : null;
        prefersLeader = isChange && !target.startsWith(QUEUES) && !target.startsWith(TOPICS) && !isForCache();
    }

    static Request of(String method, String target, byte[] body) {
        var request = new Request(method, target);
        request.body = body;
        return request;
    }

    static Request get(String target) {
        return new Request("GET", target);
    }

    static Request post(String target, Map<String, ?> json) {
        return new Request("POST", target).json(json);
    }

    static Request patch(String target, Map<String, ?> json) {
        return new Request("PATCH", target).json(json);
    }

    static Request put(String target, Map<String, ?> json) {
        return new Request("PUT", target).json(json);
    }

    static Request put(String target, byte[] body, String contentType) {
        return of("PUT", target, body).header("Content-Type", contentType);
    }

    static Request post(String target, byte[] body, String contentType) {
        return of("POST", target, body).header("Content-Type", contentType);
    }

    static Request delete(String target) {
        return new Request("DELETE", target);
    }

    /** Returns an API path with the given segments, percent-encoded. */
    static String path(String... parts) {
        var path = new StringBuilder("/api/v1");
        for (var part : parts) {
            path.append('/').append(encode(part));
        }
        return path.toString();
    }

    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Formats a duration. A fraction of a millisecond is not cut to zero, which can mean "never expires". */
    static String duration(Duration time) {
        return (time.isZero() || time.isNegative() ? time.toMillis() : Math.max(1, time.toMillis())) + "ms";
    }

    /**
     * Returns the time unless it is zero. The API takes that for "never", but a computed zero means that no time is left.
     */
    static Duration lifetime(Duration time) {
        if (time.isZero()) {
            throw new IllegalArgumentException(
                    "a ttl must be positive; skip the call if no time is left, or use neverExpires()");
        }
        return time;
    }

    /** Makes a definition accept a compatible queue or cache that exists. A node of an earlier version responds 412. */
    Request declaring() {
        return header("If-None-Match", "*").header("Prefer", "declare").accepting(412);
    }

    private Request json(Map<String, ?> json) {
        body = Json.write(json).getBytes(StandardCharsets.UTF_8);
        return header("Content-Type", "application/json");
    }

    Request header(String name, String value) {
        headers.put(name, value);
        return this;
    }

    /** @param key null to send none */
    Request authorizedBy(String key) {
        headers.compute("Authorization", (name, previous) -> key == null ? null : "Bearer " + key);
        return this;
    }

    Request guardedBy(Guard guard) {
        return guard == null ? this : header("If-Fence", guard.header());
    }

    Request accepting(int status) {
        accepted = status;
        return this;
    }

    /** Returns whether a node's response is returned instead of retried or thrown. */
    boolean accepts(Reply reply) {
        return reply.status() < 300
                || reply.status() == accepted
                || (accepted == ANY_STATUS && !reply.isRetryable() && !reply.isMisdirected());
    }

    Request held(Duration time) {
        hold = time;
        return this;
    }

    /** Keeps the request from waiting behind the others of its collection, such as an extension behind sends. */
    Request inBulkhead(String name) {
        bulkhead = name;
        return this;
    }

    /** Returns the name of the request's {@link Bulkhead}, by default that of its collection, such as "sessions". */
    String bulkhead() {
        if (bulkhead != null) {
            return bulkhead;
        }
        int end = target.indexOf('/', API.length());
        return end < 0 ? "" : target.substring(API.length(), end);
    }

    Request within(Duration time) {
        limit = time;
        return this;
    }

    Request outlastingDeadline() {
        outlastsDeadline = true;
        return this;
    }

    /** Makes a single attempt. From number 2 on, attempts use new connections, to all nodes and addresses in turn. */
    Request asOverlappingAttempt(int number, String sharedKey) {
        idempotencyKey = sharedKey;
        overlappingAttempt = number;
        return this;
    }

    /** Routes a read to the leader of the coordination group. */
    Request toLeader() {
        prefersLeader = true;
        return this;
    }

    /** Routes the request to the node with this name, as long as no other is healthier. */
    Request toNode(String name) {
        preferredNode = name;
        return this;
    }

    /** Marks a POST that changes nothing. */
    Request readOnly() {
        isChange = false;
        return withoutIdempotencyKey();
    }

    Request withoutIdempotencyKey() {
        idempotencyKey = null;
        return this;
    }

    boolean isChange() {
        return isChange;
    }

    boolean prefersLeader() {
        return prefersLeader;
    }

    boolean isForCache() {
        return target.startsWith("/api/v1/cache");
    }

    /** Returns the path of the queue or topic whose messages the request concerns, or an empty string. */
    String queue() {
        var collection = target.startsWith(TOPICS) ? TOPICS : QUEUES;
        int end = target.startsWith(collection) ? target.indexOf('/', collection.length()) : -1;
        return end < 0 ? "" : target.substring(0, end);
    }

    String preferredNode() {
        return preferredNode;
    }

    /**
     * @throws IllegalArgumentException if a character could end the request line or a header, or would be altered
     * @throws HoldfastException as a node would, if a proxy could resolve the path to that of another resource
     */
    void requireValid() {
        if (target.contains("/.") && DOT_SEGMENT.matcher(target).find()) {
            var message = ". and .. cannot be names or keys, because proxies remove them from paths; choose another";
            throw new HoldfastException("bad-request", 400, message, Map.of(), null);
        }
        if (!consistsOf(target, next -> next > ' ' && next <= '~')) {
            throw new IllegalArgumentException("the path " + target + " must be percent-encoded");
        }
        headers.forEach((name, value) -> {
            if (!consistsOf(name, next -> next > ' ' && next <= '~' && SEPARATORS.indexOf(next) < 0)) {
                throw new IllegalArgumentException("the header name \"" + name
                        + "\" must be printable ASCII without spaces and without " + SEPARATORS);
            }
            boolean isUtf8 = name.equals("Cache-Tag"); // other headers have their text percent-encoded
            if (!consistsOf(value, next -> (next >= ' ' && next <= '~') || next == '\t' || (isUtf8 && next >= 0xa0))) {
                throw new IllegalArgumentException("the value of the header " + name + " must be printable ASCII");
            }
        });
    }

    private static boolean consistsOf(String text, IntPredicate allowed) {
        for (int at = 0; at < text.length(); at++) {
            if (!allowed.test(text.charAt(at))) {
                return false;
            }
        }
        return true;
    }

    /** Formats a {@linkplain #requireValid valid} request as HTTP/1.1. */
    ByteBuffer toHttp(String targetPrefix, String host) {
        var head = new StringBuilder(512);
        head.append(method).append(' ').append(targetPrefix).append(target).append(" HTTP/1.1\r\n");
        append(head, "Host", host);
        append(head, "User-Agent", "holdfast-java");
        append(head, "Accept-Encoding", "identity");
        headers.forEach((name, value) -> append(head, name, value));
        if (isChange) {
            append(head, "Holdfast-Routing", "forward");
        }
        if (idempotencyKey != null) {
            append(head, "Idempotency-Key", idempotencyKey);
        }
        var content = body == null ? new byte[0] : body;
        if (!method.equals("GET")) {
            append(head, "Content-Length", Integer.toString(content.length));
        }
        var bytes = head.append("\r\n").toString().getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(bytes.length + content.length)
                .put(bytes)
                .put(content)
                .flip();
    }

    private static void append(StringBuilder head, String name, String value) {
        head.append(name).append(": ").append(value).append("\r\n");
    }

    @Override
    public String toString() {
        return method + " " + target;
    }
}

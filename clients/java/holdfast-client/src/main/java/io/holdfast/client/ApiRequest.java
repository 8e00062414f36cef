package io.holdfast.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A request to any operation of the HTTP API, for {@link Holdfast#request}. It is not thread-safe. */
public final class ApiRequest {

    private final String method;
    private final String target;
    private final Map<String, String> headers = new LinkedHashMap<>();
    private byte[] body = new byte[0];
    private Duration hold = Duration.ZERO;
    private @Nullable Duration limit;

    /**
     * Creates a request without a body.
     *
     * @param method GET, POST, PUT, PATCH or DELETE
     * @param target the percent-encoded path and query, such as {@code /api/v1/cluster/load}
     */
    public ApiRequest(String method, String target) {
        if (!method.matches("GET|POST|PUT|PATCH|DELETE")) {
            throw new IllegalArgumentException("the method must be GET, POST, PUT, PATCH or DELETE, not " + method);
        }
        if (!target.startsWith("/")) {
            throw new IllegalArgumentException("the target must be a path such as /api/v1/cluster, not " + target);
        }
        this.method = method;
        this.target = target;
    }

    /** Sets a header, whose value must be printable ASCII. Only {@code Cache-Tag} may have other characters. */
    public ApiRequest header(String name, String value) {
        headers.put(name, value);
        return this;
    }

    /** Sets the body and its content type. */
    public ApiRequest body(byte[] content, String contentType) {
        if (method.equals("GET")) {
            throw new IllegalArgumentException("a GET request cannot have a body");
        }
        body = content;
        return header("Content-Type", contentType);
    }

    /** Declares how long the server may wait before it responds, as in a long poll. */
    public ApiRequest held(Duration time) {
        hold = time;
        return this;
    }

    /** Sets how long the request is retried. The default is the {@linkplain HoldfastBuilder#requestLimit request limit}. */
    public ApiRequest within(Duration time) {
        limit = time;
        return this;
    }

    Request toRequest() {
        var request = Request.of(method, target, body).held(hold).accepting(Request.ANY_STATUS);
        headers.forEach(request::header);
        request.limit = limit;
        return request.isChange() ? request : request.toLeader();
    }
}

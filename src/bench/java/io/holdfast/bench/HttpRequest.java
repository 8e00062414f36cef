package io.holdfast.bench;

import java.nio.charset.StandardCharsets;

/** A request whose bytes are built once per node, because clients send the same request many times. */
final class HttpRequest {

    private static final Endpoint NOWHERE = new Endpoint("", 0);

    private final String method;
    private final String path;
    private final String contentType;
    private final byte[] body;
    private String headers = "";
    private Endpoint builtFor = NOWHERE;
    private String builtWith = "";
    private byte[] built = {};

    private HttpRequest(String method, String path, String json) {
        this(method, path, "application/json", json);
    }

    private HttpRequest(String method, String path, String contentType, String body) {
        this.method = method;
        this.path = path;
        this.contentType = contentType;
        this.body = body.getBytes(StandardCharsets.UTF_8);
    }

    static HttpRequest get(String path) {
        return new HttpRequest("GET", path, "");
    }

    /** A read that bypasses the copies in node memory. */
    static HttpRequest getUncached(String path) {
        var request = get(path);
        request.headers = "Cache-Control: no-cache\r\n";
        return request;
    }

    static HttpRequest post(String path, String json) {
        return new HttpRequest("POST", path, json);
    }

    static HttpRequest post(String path, String contentType, String body) {
        return new HttpRequest("POST", path, contentType, body);
    }

    static HttpRequest put(String path, String json) {
        return new HttpRequest("PUT", path, json);
    }

    static HttpRequest put(String path, String contentType, String body) {
        return new HttpRequest("PUT", path, contentType, body);
    }

    static HttpRequest delete(String path) {
        return new HttpRequest("DELETE", path, "");
    }

    /** @param key the API key of the sender; empty for none */
    byte[] bytesFor(Endpoint endpoint, String key) {
        if (!builtFor.equals(endpoint) || !builtWith.equals(key)) {
            built = build(endpoint.authority(), key);
            builtFor = endpoint;
            builtWith = key;
        }
        return built;
    }

    private byte[] build(String authority, String key) {
        var head = new StringBuilder(160)
                .append(method)
                .append(' ')
                .append(path)
                .append(" HTTP/1.1\r\nHost: ")
                .append(authority)
                .append("\r\n")
                .append(headers);
        if (!key.isEmpty()) {
            head.append("Authorization: Bearer ").append(key).append("\r\n");
        }
        if (body.length > 0) {
            head.append("Content-Type: ").append(contentType).append("\r\n");
        }
        if (!method.equals("GET")) {
            head.append("Content-Length: ").append(body.length).append("\r\n");
        }
        byte[] start = head.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
        byte[] whole = new byte[start.length + body.length];
        System.arraycopy(start, 0, whole, 0, start.length);
        System.arraycopy(body, 0, whole, start.length, body.length);
        return whole;
    }

    @Override
    public String toString() {
        return method + " " + path;
    }
}

package io.holdfast.memory;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;

/**
 * A request as it is written to a socket.
 *
 * @param headers further header lines, each with its line break
 * @param declaredBytes the value of Content-Length, which exceeds the body if that is never completed
 */
record RawRequest(String method, String target, String type, String headers, byte[] body, int declaredBytes) {

    static final String JSON = "application/json";
    private static final String API = "/api/v1/";

    /** @param target absolute, or relative to the API */
    static RawRequest of(String method, String target, String body) {
        var bytes = body.getBytes(UTF_8);
        return new RawRequest(method, target.startsWith("/") ? target : API + target, JSON, "", bytes, bytes.length);
    }

    static RawRequest get(String target) {
        return of("GET", target, "");
    }

    static RawRequest post(String target, String body) {
        return of("POST", target, body);
    }

    static RawRequest put(String target, String body) {
        return of("PUT", target, body);
    }

    RawRequest as(String contentType) {
        return new RawRequest(method, target, contentType, headers, body, declaredBytes);
    }

    RawRequest with(String header) {
        return new RawRequest(method, target, type, headers + header + "\r\n", body, declaredBytes);
    }

    RawRequest declaring(int bytes) {
        return new RawRequest(method, target, type, headers, body, bytes);
    }

    void writeTo(OutputStream out) throws IOException {
        var head = "%s %s HTTP/1.1\r\nHost: localhost\r\nContent-Type: %s\r\nContent-Length: %d\r\n%s\r\n";
        out.write(head.formatted(method, target, type, declaredBytes, headers).getBytes(UTF_8));
        out.write(body);
    }

    @Override
    public String toString() {
        var start = new String(body, 0, Math.min(body.length, 80), UTF_8);
        return "%s %.120s %s (%d bytes)".formatted(method, target, start.strip(), body.length);
    }
}

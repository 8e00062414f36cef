package io.holdfast.bench;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends requests to a node with the JDK's client. */
final class Http {

    static final String JSON = "application/json";

    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final int ATTEMPTS_MAX = 100;
    private static final int UNAVAILABLE = 503;

    private static final HttpClient CLIENT = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NORMAL)
            .build();

    private Http() {}

    static JsonNode get(Endpoint node, String path) throws IOException {
        try {
            return JsonMapper.shared().readTree(send("GET", node, path, JSON, ""));
        } catch (JacksonException e) {
            throw new IOException(node.authority() + path + " returned no JSON", e);
        }
    }

    static void delete(Endpoint node, String path) throws IOException {
        send("DELETE", node, path, JSON, "");
    }

    /** Returns the body of a successful response, and repeats the request while the node is unavailable. */
    static String send(String method, Endpoint node, String path, String type, String body) throws IOException {
        var request = HttpRequest.newBuilder(URI.create(node.url() + path))
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
                .header("Content-Type", type)
                .timeout(TIMEOUT)
                .build();
        for (int attempt = 1; ; attempt++) {
            var response = exchange(request);
            if (response.statusCode() / 100 == 2) {
                return response.body();
            }
            if (response.statusCode() != UNAVAILABLE || attempt == ATTEMPTS_MAX) {
                throw new IOException(request + " returned " + response.statusCode() + " " + response.body());
            }
            pause();
        }
    }

    private static HttpResponse<String> exchange(HttpRequest request) throws IOException {
        try {
            return CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new IOException(request + " failed: " + e, e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /** Waits before a request is repeated. */
    static void pause() throws IOException {
        try {
            Thread.sleep(PAUSE);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }
}

package io.holdfast.harness;

import io.holdfast.harness.Reply.Answered;
import io.holdfast.harness.Reply.Unavailable;
import io.holdfast.harness.Reply.Unknown;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * An HTTP client that follows redirects to the leader, sends an {@code Idempotency-Key} with every mutation, and
 * distinguishes an unknown outcome from a request that certainly had no effect. It never retries.
 */
public final class HttpApi implements AutoCloseable {

    private static final int REDIRECTS_MAX = 4;
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final Function<String, URI> urlOf;
    private final Duration limit;
    private final ClientAccess access;
    private final HttpClient client;

    public HttpApi(Function<String, URI> urlOf, Duration limit) {
        this(urlOf, limit, ClientAccess.OPEN);
    }

    public HttpApi(Function<String, URI> urlOf, Duration limit, ClientAccess access) {
        this.urlOf = urlOf;
        this.limit = limit;
        this.access = access;
        this.client = access.client()
                .followRedirects(HttpClient.Redirect.NEVER)
                .connectTimeout(limit)
                .executor(Executors.newVirtualThreadPerTaskExecutor())
                .build();
    }

    /** Sends the request to the named node, and follows redirects. */
    public Reply post(String node, String path, Map<String, ?> body, String key) {
        return mutate("POST", node, path, JSON.writeValueAsString(body), key);
    }

    /** Posts with the header {@code If-Fence}. */
    public Reply postFenced(String node, String path, Map<String, ?> body, String key, String fence) {
        return mutate("POST", node, path, JSON.writeValueAsString(body), key, "If-Fence", fence);
    }

    /** Posts as a reverse proxy does, so that a follower forwards the request instead of redirecting it. */
    public Reply postAsProxy(String node, String path, Map<String, ?> body, String key) {
        return mutate("POST", node, path, JSON.writeValueAsString(body), key, "X-Forwarded-For", "127.0.0.1");
    }

    public Reply put(String node, String path, Map<String, ?> body, String key) {
        return mutate("PUT", node, path, JSON.writeValueAsString(body), key);
    }

    public Reply delete(String node, String path, String key) {
        return mutate("DELETE", node, path, "", key);
    }

    /** A read has no effect, so its outcome is never reported as unknown. */
    public Reply get(String node, String path) {
        var request = request(urlOf.apply(node).resolve(path)).GET().build();
        return switch (send(request)) {
            case Unknown unknown -> new Unavailable(unknown.why());
            case Reply other -> other;
        };
    }

    public static String encoded(String segment) {
        return URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20");
    }

    @Override
    public void close() {
        client.shutdownNow();
        client.close();
    }

    private Reply mutate(String method, String node, String path, String body, String key, String... headers) {
        var url = urlOf.apply(node).resolve(path);
        for (int redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
            var request = (headers.length == 0 ? request(url) : request(url).headers(headers))
                    .header("Content-Type", "application/json")
                    .header("Idempotency-Key", key)
                    .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
                    .build();
            var reply = send(request);
            if (!(reply instanceof Answered answered) || answered.status() != 307) {
                return reply;
            }
            if (answered.location() == null) {
                return new Unavailable("redirect without a location: " + answered);
            }
            url = url.resolve(answered.location());
        }
        return new Unavailable("redirected more than " + REDIRECTS_MAX + " times, last to " + url);
    }

    private HttpRequest.Builder request(URI url) {
        return access.request(url).timeout(limit).header("Accept", "application/json, application/problem+json");
    }

    private Reply send(HttpRequest request) {
        try {
            return reply(client.send(request, BodyHandlers.ofString()));
        } catch (ConnectException | HttpConnectTimeoutException e) {
            return new Unavailable("cannot connect to " + request.uri() + ": " + e.getMessage());
        } catch (IOException | JacksonException e) {
            return new Unknown(request.uri() + ": " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Unknown("interrupted");
        }
    }

    private static Reply reply(HttpResponse<String> response) {
        var text = response.body();
        var body = text.isBlank() ? JSON.nullNode() : JSON.readTree(text);
        var answered = new Answered(
                response.statusCode(),
                body,
                response.headers().firstValue("Holdfast-Node").orElse(""),
                response.headers().firstValue("Location").map(URI::create).orElse(null));
        return switch (response.statusCode()) {
            case 503 ->
                new Unavailable("503 %s from %s: %s"
                        .formatted(
                                code(body), answered.node(), body.path("detail").asString("")));
            case 429 -> code(body).equals("overloaded") ? new Unavailable("429 from " + answered.node()) : answered;
            case 500, 502, 504 -> new Unknown(response.statusCode() + " " + body + " from " + answered.node());
            default -> answered;
        };
    }

    public static String code(JsonNode problem) {
        return problem.path("code").asString("");
    }
}

package io.holdfast.test;

import io.holdfast.client.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

/** Sends the operator requests that the client does not offer. */
record NodeRequests(String url) {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long RETRY_MILLIS = 100;
    private static final HttpClient HTTP = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();

    /** @param counters the queue's totals, which change with every message */
    record QueueState(String name, long ready, long delayed, long inFlight, long dead, Object counters) {

        boolean isDrained() {
            return ready + delayed + inFlight == 0;
        }

        @Override
        public String toString() {
            return "%s has %s ready, %s delayed, %s in flight and %s dead"
                    .formatted(name, ready, delayed, inFlight, dead);
        }
    }

    QueueState queue(String name) {
        var stats = send(request("queues", name, "stats").build());
        return new QueueState(
                name,
                number(stats, "ready"),
                number(stats, "delayed"),
                number(stats, "inFlight"),
                number(stats, "dead"),
                member(stats, "counts"));
    }

    /** Returns the number of holders that lost the lock. */
    long forceRelease(String lock) {
        var request = request("locks", lock, "force-release")
                .header("Content-Type", "application/json")
                .header("Idempotency-Key", UUID.randomUUID().toString())
                .POST(HttpRequest.BodyPublishers.ofString(Json.write(Map.of("reason", "requested by a test"))));
        var response = send(request.build());
        return "not-held".equals(response.get("code")) ? 0 : number(response, "holders");
    }

    private HttpRequest.Builder request(String collection, String name, String operation) {
        var segment = URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
        return HttpRequest.newBuilder(URI.create(String.join("/", url, "api/v1", collection, segment, operation)))
                .timeout(TIMEOUT);
    }

    /** Retries while the node is unavailable, as it may briefly be on an overloaded machine. */
    private static Map<?, ?> send(HttpRequest request) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try {
            while (true) {
                var response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
                int status = response.statusCode();
                if ((status == 200 || status == 409)
                        && Json.read(response.body()) instanceof Map<?, ?> body
                        && isComplete(body)) {
                    return body;
                }
                if (!Set.of(200, 503, 504).contains(status) || System.nanoTime() - deadline >= 0) {
                    throw new AssertionError(request.uri().getPath() + " returned " + status + ": " + response.body());
                }
                Thread.sleep(RETRY_MILLIS);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the Holdfast node does not respond to " + request, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted during " + request, e);
        }
    }

    /** The totals of a queue omit its unavailable shards. */
    private static boolean isComplete(Map<?, ?> body) {
        return !(body.get("unavailable") instanceof List<?> shards) || shards.isEmpty();
    }

    private static long number(Map<?, ?> object, String name) {
        return ((Number) member(object, name)).longValue();
    }

    private static Object member(Map<?, ?> object, String name) {
        return Objects.requireNonNull(object.get(name), () -> "the response lacks " + name + ": " + object);
    }
}

package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Requests that workloads use to prepare and inspect a Holdfast cluster. */
final class HoldfastRequests {

    private static final int TIMEOUT_MILLIS = 15_000;
    private static final int CONNECTIONS = 16;
    private static final int RETRIES_MAX = 100;
    private static final long RETRY_PAUSE_MILLIS = 50;
    private static final byte[] SESSION = HttpResponse.name("session");
    private static final Pattern DATA_LEADER = Pattern.compile("\"group\":\"data[^\"]*\",\"leader\":\"([^\"]+)\"");

    private HoldfastRequests() {}

    static HttpConnection connect(Endpoint endpoint) {
        return new HttpConnection(endpoint, TIMEOUT_MILLIS);
    }

    /** Sends the requests for the item with the given number. */
    interface Step {
        void take(HttpConnection connection, int number) throws IOException, InterruptedException;
    }

    /** Runs the step for each number in a range, over several concurrent connections. */
    static void forEach(Endpoint node, int from, int until, Step step) throws IOException, InterruptedException {
        Workers.run(CONNECTIONS, worker -> {
            try (var connection = connect(node)) {
                for (int number = from + worker; number < until; number += CONNECTIONS) {
                    step.take(connection, number);
                }
            }
        });
    }

    /** Sends a request, follows redirects, and waits while there is no leader. */
    static HttpResponse send(HttpConnection connection, HttpRequest request) throws IOException {
        for (int attempt = 0; attempt < RETRIES_MAX; attempt++) {
            var response = connection.exchange(request);
            switch (response.status) {
                case 307 -> connection.moveTo(Endpoint.of(response.location));
                case 503 -> pause();
                default -> {
                    return response;
                }
            }
        }
        throw new IOException("put off " + RETRIES_MAX + " times: " + request);
    }

    static void pause() throws IOException {
        try {
            TimeUnit.MILLISECONDS.sleep(RETRY_PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** Sends a request, and fails unless the response has one of the given statuses. */
    static HttpResponse ask(HttpConnection connection, HttpRequest request, int... statuses) throws IOException {
        var response = send(connection, request);
        if (Arrays.stream(statuses).noneMatch(status -> status == response.status)) {
            throw new IOException(request + ": " + response);
        }
        return response;
    }

    /** Opens a session that lasts an hour without keepalives. */
    static String session(HttpConnection connection, String name) throws IOException {
        return session(connection, name, Duration.ofHours(1));
    }

    static String session(HttpConnection connection, String name, Duration ttl) throws IOException {
        var json = "{\"name\":\"" + name + "\",\"ttl\":\"" + ttl.toSeconds() + "s\"}";
        return ask(connection, HttpRequest.post("/api/v1/sessions", json), 201).text(SESSION);
    }

    /** Acquires the given number of locks in one request; their names are prefixed with the owner. */
    static void hold(HttpConnection connection, String session, String owner, int count) throws IOException {
        var locks = IntStream.range(0, count)
                .mapToObj(lock -> "{\"name\":\"" + owner + "-" + lock + "\"}")
                .collect(Collectors.joining(","));
        var json = "{\"session\":\"" + session + "\",\"owner\":\"" + owner + "\",\"locks\":[" + locks + "]}";
        ask(connection, HttpRequest.post("/api/v1/locks/acquire-all", json), 200);
    }

    static void delete(HttpConnection connection, String path) throws IOException {
        ask(connection, HttpRequest.delete(path), 200, 202, 204);
    }

    /** The leader of the coordination group. */
    static Endpoint leader(List<Endpoint> endpoints) throws IOException {
        return find(endpoints, HoldfastClient::leaderUrl);
    }

    /** The node that leads the first data group. */
    static Endpoint dataLeader(List<Endpoint> endpoints) throws IOException {
        return find(endpoints, response -> {
            var found = DATA_LEADER.matcher(response.bodyText());
            return found.find() ? HoldfastClient.clientUrl(response, found.group(1)) : "";
        });
    }

    private static Endpoint find(List<Endpoint> endpoints, Function<HttpResponse, String> urlIn) throws IOException {
        try (var connection = connect(endpoints.getFirst())) {
            for (int attempt = 0; attempt < RETRIES_MAX; attempt++) {
                var url = urlIn.apply(ask(connection, HoldfastClient.CLUSTER, 200));
                if (!url.isEmpty()) {
                    return Endpoint.of(url);
                }
                pause();
            }
        }
        throw new IOException(endpoints.getFirst().authority() + " knows no leader");
    }
}

package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executors;

/** A stub node that returns scripted responses in order, and records the requests. */
public final class RecordingServer implements AutoCloseable {

    private final HttpServer server;
    private final Queue<Response> responses = new ArrayDeque<>();
    private final Map<String, Queue<Response>> reserved = new HashMap<>();
    private final List<Request> requests = new ArrayList<>();

    /** A request; the target is not decoded. */
    public record Request(String method, String target, Map<String, List<String>> headers, String body) {

        public String line() {
            return method + " " + target;
        }

        public String header(String name) {
            return String.join(", ", headers.getOrDefault(name, List.of()));
        }
    }

    private record Response(int status, String body, Map<String, String> headers, int missingBytes) {}

    public RecordingServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 50);
        server.createContext("/", this::handle);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Queues a response. When the queue is empty, the server returns an empty object. */
    public synchronized RecordingServer answers(int status, String json) {
        return answers(status, json, Map.of());
    }

    public synchronized RecordingServer answers(int status, String json, Map<String, String> headers) {
        responses.add(new Response(status, json, headers, 0));
        return this;
    }

    /** Reserves a response for a target with this part, so that the client's background requests cannot take it. */
    public synchronized RecordingServer answersAt(String part, int status, String json) {
        reserved.computeIfAbsent(part, _ -> new ArrayDeque<>()).add(new Response(status, json, Map.of(), 0));
        return this;
    }

    /** Queues a successful response whose connection is closed after this part of its body. */
    public synchronized RecordingServer truncates(String part, Map<String, String> headers) {
        responses.add(new Response(200, part, headers, 1));
        return this;
    }

    /** The requests received since the previous call. */
    public synchronized List<Request> requests() {
        var taken = List.copyOf(requests);
        requests.clear();
        return taken;
    }

    private void handle(HttpExchange exchange) throws IOException {
        if (isProbe(exchange)) {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
            return;
        }
        var body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        Response response;
        synchronized (this) {
            requests.add(new Request(
                    exchange.getRequestMethod(),
                    exchange.getRequestURI().toString(),
                    Map.copyOf(exchange.getRequestHeaders()),
                    body));
            var queue = reserved.entrySet().stream()
                    .filter(entry -> requests.getLast().target().contains(entry.getKey()))
                    .map(Map.Entry::getValue)
                    .findFirst()
                    .orElse(responses);
            response = queue.isEmpty() ? new Response(200, "{}", Map.of(), 0) : queue.remove();
        }
        exchange.getResponseHeaders().add("Holdfast-Node", "n1");
        exchange.getResponseHeaders()
                .add("Content-Type", response.status() < 400 ? "application/json" : "application/problem+json");
        response.headers().forEach(exchange.getResponseHeaders()::set);
        var bytes = response.body().getBytes(UTF_8);
        exchange.sendResponseHeaders(
                response.status(), bytes.length == 0 ? -1 : bytes.length + response.missingBytes());
        exchange.getResponseBody().write(bytes);
        exchange.getResponseBody().flush();
        exchange.close();
    }

    /** A client with several nodes checks their readiness in the background. */
    private static boolean isProbe(HttpExchange exchange) {
        return exchange.getRequestURI().getPath().equals("/readyz")
                && "holdfast-java".equals(exchange.getRequestHeaders().getFirst("User-Agent"));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}

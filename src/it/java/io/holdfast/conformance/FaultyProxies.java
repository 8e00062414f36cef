package io.holdfast.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A loopback proxy for each node. Together they record the requests of one client, and apply its scenario's faults. */
final class FaultyProxies implements AutoCloseable {

    private static final Pattern LONG_POLL = Pattern.compile("\"wait\": ?\"[1-9]");
    private static final Set<String> NOT_FORWARDED = Set.of(
            "connection", "content-length", "date", "host", "keep-alive", "transfer-encoding", "accept-encoding");
    /** Virtual threads would share their carriers with the requests of embedded nodes. */
    private static final ExecutorService THREADS =
            Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());

    private static final HttpClient UPSTREAM = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .executor(THREADS)
            .build();

    static {
        System.setProperty("sun.net.httpserver.nodelay", "true");
    }

    /**
     * A request of the client.
     *
     * @param line the method, and the path below {@code /api/v1/} with its query
     */
    record Recorded(String line, Headers headers, String body, long nanos) {}

    private final List<HttpServer> servers = new ArrayList<>();
    private final List<HandshakeRelay> relays = new ArrayList<>();
    private final List<URI> urls = new ArrayList<>();
    private final List<ProxyFault> faults = new CopyOnWriteArrayList<>();
    private final Queue<Recorded> requests = new ConcurrentLinkedQueue<>();
    private final Set<List<InetSocketAddress>> connections = ConcurrentHashMap.newKeySet();
    private final Set<List<InetSocketAddress>> silenced = ConcurrentHashMap.newKeySet();
    private final Map<String, HttpResponse<byte[]>> replays = new HashMap<>();
    private final AtomicInteger concurrent = new AtomicInteger();
    private final AtomicInteger concurrentMax = new AtomicInteger();
    private final AtomicLong longestLatencyNanos = new AtomicLong();

    /** The thread that serves the latest attempt with each idempotency key. */
    private final Map<String, Thread> attempts = new HashMap<>();

    FaultyProxies(List<URI> nodes, @Nullable SSLContext tls) throws IOException {
        for (var node : nodes) {
            var server = tls == null ? HttpServer.create() : HttpsServer.create();
            if (server instanceof HttpsServer secure) {
                secure.setHttpsConfigurator(new HttpsConfigurator(tls));
            }
            server.bind(new InetSocketAddress("127.0.0.1", 0), 512);
            server.setExecutor(THREADS);
            server.createContext("/", exchange -> {
                concurrentMax.accumulateAndGet(concurrent.incrementAndGet(), Math::max);
                try (exchange) {
                    serve(node, exchange);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                } finally {
                    concurrent.decrementAndGet();
                    synchronized (attempts) {
                        attempts.values().remove(Thread.currentThread());
                    }
                }
            });
            server.start();
            servers.add(server);
            int port = server.getAddress().getPort();
            if (tls != null) {
                relays.add(new HandshakeRelay(port, () -> refusesHandshake(server.getAddress()), THREADS));
                port = relays.getLast().port();
            }
            urls.add(URI.create((tls == null ? "http" : "https") + "://127.0.0.1:" + port));
        }
    }

    private boolean refusesHandshake(InetSocketAddress proxy) {
        return faults.stream().anyMatch(fault -> fault.kind.equals("tls-alert") && fault.hit(proxy, "", null));
    }

    List<URI> urls() {
        return urls;
    }

    /** Returns the number of connections that have carried a request. */
    int connections() {
        return connections.size();
    }

    int concurrentMax() {
        return concurrentMax.get();
    }

    /** Returns the longest time that a node took for a request that does not wait. */
    Duration longestLatency() {
        return Duration.ofNanos(longestLatencyNanos.get());
    }

    void add(ProxyFault fault) {
        if (fault.kind.equals("silence")) {
            silenced.addAll(connections);
        }
        faults.add(fault);
    }

    /** Returns a fault that only counts the requests that read cache entries. */
    ProxyFault observeEntryReads() {
        var observer = new ProxyFault(
                JsonPatterns.object(Map.of("proxy", "observe", "match", "^GET caches/.*/entries/|/batch-get$")));
        add(observer);
        return observer;
    }

    List<Recorded> requests(String expression) {
        return requests.stream()
                .filter(it -> JsonPatterns.finds(expression, it.line()))
                .toList();
    }

    private void serve(URI node, HttpExchange exchange) throws IOException, InterruptedException {
        var body = exchange.getRequestBody().readAllBytes();
        var line = exchange.getRequestMethod() + " "
                + exchange.getRequestURI().toString().replaceFirst("^/api/v1/", "");
        var text = new String(body, UTF_8);
        requests.add(new Recorded(line, exchange.getRequestHeaders(), text, System.nanoTime()));
        var connection = List.of(exchange.getLocalAddress(), exchange.getRemoteAddress());
        connections.add(connection);
        boolean isReplayed = false;
        boolean isOverlapped = false;
        for (var fault : faults) {
            boolean isExempt =
                    fault.kind.equals("tls-alert") || (fault.kind.equals("silence") && !silenced.contains(connection));
            if (!isExempt && fault.matchesBody(text) && fault.hit(exchange.getLocalAddress(), line, null)) {
                switch (fault.kind) {
                    case "respond" -> {
                        imitate(exchange, fault.step);
                        return;
                    }
                    case "replay" -> isReplayed = true;
                    case "observe" -> {}
                    case "disconnect" -> disconnectEarlierAttempt(exchange);
                    case "overlap" -> isOverlapped = isRetry(exchange);
                    default -> fault.awaitHealing();
                }
            }
        }
        if (isOverlapped) {
            sendAndDisconnect(node, exchange, body);
            sendAndDisconnect(node, exchange, body);
        }
        long begun = System.nanoTime();
        HttpResponse<byte[]> response;
        try {
            response = isReplayed ? replay(node, line, exchange, body) : forward(node, exchange, body);
        } finally {
            if (isRetry(exchange) || !LONG_POLL.matcher(text).find()) {
                longestLatencyNanos.accumulateAndGet(System.nanoTime() - begun, Math::max);
            }
        }
        relay(line, response, exchange);
    }

    private static boolean isRetry(HttpExchange exchange) {
        var preferences = exchange.getRequestHeaders().getFirst("Prefer");
        return preferences != null && preferences.endsWith("retry");
    }

    /** Imitates an abandoned attempt, which a slow node processes together with the current one. */
    private static void sendAndDisconnect(URI node, HttpExchange exchange, byte[] body) throws IOException {
        var request = new StringBuilder("POST " + exchange.getRequestURI() + " HTTP/1.1\r\n");
        forwarded(exchange.getRequestHeaders()).forEach((name, value) -> request.append(name + ": " + value + "\r\n"));
        request.append("Host: " + node.getAuthority() + "\r\nContent-Length: " + body.length + "\r\n\r\n");
        try (var socket = new Socket(node.getHost(), node.getPort())) {
            socket.getOutputStream().write((request + new String(body, UTF_8)).getBytes(UTF_8));
        }
    }

    /** A node must learn that its client has disconnected. This server cannot detect that, but a retry implies it. */
    private void disconnectEarlierAttempt(HttpExchange exchange) {
        var key = exchange.getRequestHeaders().getFirst("Idempotency-Key");
        synchronized (attempts) {
            var earlier = key == null ? null : attempts.put(key, Thread.currentThread());
            if (earlier != null) {
                earlier.interrupt();
            }
        }
    }

    private synchronized HttpResponse<byte[]> replay(URI node, String line, HttpExchange exchange, byte[] body)
            throws IOException, InterruptedException {
        var identity = line + "\n" + new String(body, UTF_8);
        var response = replays.get(identity);
        if (response == null) {
            response = forward(node, exchange, body);
            if (isCompleteSuccess(response)) {
                replays.put(identity, response);
            }
        }
        return response;
    }

    /** The items of a batch can fail although its status is 2xx. */
    private static boolean isCompleteSuccess(HttpResponse<byte[]> response) {
        return response.statusCode() < 300 && !new String(response.body(), UTF_8).contains("\"code\"");
    }

    private static HttpResponse<byte[]> forward(URI node, HttpExchange exchange, byte[] body)
            throws IOException, InterruptedException {
        var content = body.length == 0 ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body);
        var request = HttpRequest.newBuilder(
                        URI.create(node + exchange.getRequestURI().toString()))
                .method(exchange.getRequestMethod(), content);
        forwarded(exchange.getRequestHeaders()).forEach(request::header);
        return UPSTREAM.send(request.build(), BodyHandlers.ofByteArray());
    }

    private void relay(String line, HttpResponse<byte[]> response, HttpExchange exchange)
            throws IOException, InterruptedException {
        var body = response.body();
        for (var fault : faults) {
            var text = new String(body, UTF_8);
            if (fault.hit(exchange.getLocalAddress(), line, text)) {
                switch (fault.kind) {
                    case "drop-response" -> throw new IOException("the response is dropped");
                    case "delay-response" ->
                        Thread.sleep(fault.step.required("millis").asLong());
                    case "rewrite" ->
                        body = text.replaceAll(
                                        fault.step.path("find").asString(),
                                        fault.step.path("replace").asString())
                                .getBytes(UTF_8);
                    default -> fault.awaitHealing();
                }
            }
        }
        forwarded(response.headers().map()).forEach(exchange.getResponseHeaders()::set);
        respond(exchange, response.statusCode(), body);
    }

    private static Map<String, String> forwarded(Map<String, List<String>> headers) {
        return headers.entrySet().stream()
                .filter(it -> !NOT_FORWARDED.contains(it.getKey().toLowerCase(Locale.ROOT)))
                .collect(Collectors.toMap(Map.Entry::getKey, it -> String.join(", ", it.getValue())));
    }

    /** Responds with a node's problem if the step has a code, and otherwise with a proxy's own page. */
    private static void imitate(HttpExchange exchange, JsonNode step) throws IOException {
        var headers = exchange.getResponseHeaders();
        step.path("headers").forEachEntry((name, value) -> headers.set(name, value.asString()));
        int status = step.path("status").asInt();
        var body = "<html>a proxy's page</html>";
        headers.set("Content-Type", step.has("code") ? "application/problem+json" : "text/html");
        if (step.has("code")) {
            headers.set("Holdfast-Node", "imitated");
            body = JsonPatterns.object(Map.of("status", status, "code", step.get("code"), "detail", "injected"))
                    .toString();
        }
        respond(exchange, status, body.getBytes(UTF_8));
    }

    private static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
        if (body.length > 0) {
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() throws IOException {
        faults.forEach(ProxyFault::heal);
        servers.forEach(server -> server.stop(0));
        for (var relay : relays) {
            relay.close();
        }
    }
}

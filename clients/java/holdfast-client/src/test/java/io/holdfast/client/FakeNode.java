package io.holdfast.client;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * A node on loopback that grants every lock by default, and whose responses a test can script. Unless a test scripts
 * {@code /locks/batch}, each operation of a lock batch is recorded and answered as the equivalent single request.
 */
public final class FakeNode implements AutoCloseable {

    /** A recorded request. */
    public record Call(String method, String target, Map<String, String> headers, byte[] body) {

        JsonObject json() {
            return JsonObject.of(body.length == 0 ? null : Json.read(text()));
        }

        public String text() {
            return new String(body, StandardCharsets.UTF_8);
        }

        public String header(String name) {
            return headers.getOrDefault(name.toLowerCase(), "");
        }

        /** Returns a successful outcome for each settlement in the body. The client relies on getting one for each. */
        public List<Map<String, String>> outcomes() {
            return Stream.of(Settlement.Kind.values())
                    .flatMap(kind -> json().list(kind.list).stream())
                    .map(item -> item instanceof String receipt
                            ? receipt
                            : JsonObject.of(item).text("receipt"))
                    .map(receipt -> Map.of("receipt", receipt, "outcome", "done"))
                    .toList();
        }
    }

    /**
     * A scripted response. Status 0 closes the connection instead.
     *
     * @param missing the number of bytes that are announced but not sent
     */
    public record Answer(int status, Map<String, String> headers, byte[] body, int missing) {

        public static final Answer NONE = new Answer(0, Map.of(), new byte[0], 0);

        public static Answer json(int status, Map<String, ?> body) {
            var type = status < 400 ? "application/json" : "application/problem+json";
            return new Answer(
                    status, Map.of("Content-Type", type), Json.write(body).getBytes(StandardCharsets.UTF_8), 0);
        }

        public static Answer problem(int status, String code, Object... fields) {
            var body = new LinkedHashMap<String, Object>();
            body.put("code", code);
            body.put("detail", "the detail of " + code);
            for (int field = 0; field < fields.length; field += 2) {
                body.put((String) fields[field], fields[field + 1]);
            }
            return json(status, body);
        }

        public Answer with(String header, String value) {
            var changed = new LinkedHashMap<>(headers);
            changed.put(header, value);
            return new Answer(status, changed, body, missing);
        }

        /** Returns this response as an intermediary would send it. */
        Answer foreign() {
            return with("Holdfast-Node", "");
        }

        Answer cutOff() {
            return new Answer(status, headers, body, 10);
        }
    }

    static {
        // Otherwise each response waits for a delayed TCP acknowledgement between its headers and its body.
        System.setProperty("sun.net.httpserver.nodelay", "true");
    }

    private static final String LOCK_BATCH = "/locks/batch";

    private static boolean isWarm;

    /** All requests other than readiness probes. */
    public final List<Call> calls = new CopyOnWriteArrayList<>();

    private final Map<String, Function<Call, Answer>> rules = new ConcurrentHashMap<>();
    private final AtomicLong count = new AtomicLong();
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    private volatile CountDownLatch thawed = new CountDownLatch(0);

    public FakeNode() throws IOException {
        this(null);
    }

    /** @param tls the node's certificate; null for plain HTTP */
    public FakeNode(SSLContext tls) throws IOException {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.next());
        if (tls == null) {
            server = HttpServer.create(address, 0);
        } else {
            var secured = HttpsServer.create(address, 0);
            secured.setHttpsConfigurator(new HttpsConfigurator(tls));
            server = secured;
        }
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
        if (tls == null) {
            warmUp(address());
        }
    }

    /** The first requests of a JVM load many classes, which can take longer than the deadlines in tests. */
    private static synchronized void warmUp(String address) {
        if (!isWarm) {
            try (var client = new ClusterClient(
                    new Nodes(List.of(URI.create(address))), KeySource.NONE, () -> null, Duration.ofMinutes(3))) {
                client.send(Request.post("/readyz", Map.of())).json();
                client.send(Request.get("/readyz").held(Duration.ofSeconds(1)));
            }
            isWarm = true;
        }
    }

    /** Returns a builder with long limits, so that a delay causes neither a retry nor the loss of the session. */
    public HoldfastBuilder client() {
        return Holdfast.builder()
                .nodes(address())
                .sessionTtl(Duration.ofMinutes(5))
                .requestLimit(Duration.ofMinutes(3));
    }

    public String address() {
        return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:"
                + server.getAddress().getPort();
    }

    /**
     * Handles requests whose method and path have the given suffix. If the function returns null, the default applies.
     */
    public void on(String end, Function<Call, Answer> answer) {
        rules.put(end, answer);
    }

    /** Returns the given responses in order, and then the default. */
    public void on(String end, Answer... answers) {
        var next = new AtomicLong();
        on(end, call -> {
            int number = (int) next.getAndIncrement();
            return number < answers.length ? answers[number] : null;
        });
    }

    /** Accepts requests without responding, like a paused process. */
    public void freeze() {
        thawed = new CountDownLatch(1);
    }

    public void thaw() {
        thawed.countDown();
    }

    public List<Call> calls(String end) {
        return calls.stream().filter(call -> matches(call, end)).toList();
    }

    /** Counts the changes with the given suffix. A change and its retries count as one. */
    public long distinctKeys(String end) {
        return calls(end).stream()
                .map(call -> call.header("Idempotency-Key"))
                .distinct()
                .count();
    }

    private static boolean matches(Call call, String end) {
        return (call.method() + " " + call.target().replaceAll("\\?.*", "")).endsWith(end);
    }

    private void handle(HttpExchange exchange) throws IOException {
        var headers = new ConcurrentHashMap<String, String>();
        exchange.getRequestHeaders().forEach((name, values) -> headers.put(name.toLowerCase(), values.get(0)));
        var call = new Call(
                exchange.getRequestMethod(),
                exchange.getRequestURI().toString(),
                headers,
                exchange.getRequestBody().readAllBytes());
        boolean isSplit = matches(call, LOCK_BATCH) && !rules.containsKey(LOCK_BATCH);
        var requests = isSplit
                ? call.json().objects("operations").stream()
                        .map(operation -> singleRequest(call, operation))
                        .toList()
                : List.of(call);
        if (!matches(call, "/readyz")) {
            calls.addAll(requests);
        }
        Waits.await(thawed);
        exchange.getResponseHeaders().set("Holdfast-Node", address());
        send(exchange, isSplit ? answerAsBatch(requests) : answer(call));
    }

    private static Call singleRequest(Call batch, JsonObject operation) {
        var headers = new LinkedHashMap<>(batch.headers());
        headers.put("idempotency-key", operation.text("key"));
        if (operation.members().containsKey("cancel")) {
            var ticket = operation.object("cancel").text("ticket");
            return new Call("DELETE", Request.path("tickets", ticket), headers, new byte[0]);
        }
        var action = operation.members().containsKey("acquire") ? "acquire" : "release";
        var body = Json.write(operation.object(action).members()).getBytes(StandardCharsets.UTF_8);
        return new Call("POST", Request.path("locks", operation.text("lock"), action), headers, body);
    }

    private Answer answerAsBatch(List<Call> operations) {
        var results = new ArrayList<Map<String, ?>>();
        for (var operation : operations) {
            var answer = answer(operation);
            var kind = switch (answer.status()) {
                case 200 ->
                    matches(operation, "/acquire") ? "held" : matches(operation, "/release") ? "released" : "cancelled";
                case 202 -> "waiting";
                case 403, 404, 409, 410 -> "problem";
                default -> null;
            };
            if (kind == null) { // outages and rejected keys concern the whole request
                return answer;
            }
            results.add(Map.of(
                    "status", answer.status(), kind, Json.read(new String(answer.body(), StandardCharsets.UTF_8))));
        }
        return Answer.json(200, Map.of("results", results));
    }

    private Answer answer(Call call) {
        return rules.entrySet().stream()
                .filter(entry -> matches(call, entry.getKey()))
                .findFirst()
                .map(rule -> rule.getValue().apply(call))
                .orElseGet(() -> byDefault(call));
    }

    private void send(HttpExchange exchange, Answer answer) throws IOException {
        if (answer.status() > 0) {
            answer.headers().forEach(exchange.getResponseHeaders()::set);
            exchange.sendResponseHeaders(
                    answer.status(), answer.body().length == 0 ? -1 : answer.body().length + answer.missing());
            exchange.getResponseBody().write(answer.body());
            if (answer.missing() > 0) {
                exchange.getResponseBody().flush();
                Waits.await(thawed);
            }
        }
        exchange.close();
    }

    private Answer byDefault(Call call) {
        if (matches(call, "POST /api/v1/sessions")) {
            var ttl = Long.parseLong(call.json().text("ttl").replace("ms", "").replace("s", "000"));
            return Answer.json(201, Map.of("session", "s" + count.incrementAndGet(), "ttlMillis", ttl));
        }
        if (matches(call, "/events")) {
            return Answer.problem(404, "not-found"); // without a feed, waiting threads poll their tickets
        }
        if (matches(call, "/acquire")) {
            return held(call.target().replaceAll(".*/locks/(.*)/acquire.*", "$1"), count.incrementAndGet());
        }
        if (matches(call, "/messages")) {
            return Answer.json(201, Map.of("id", "0-1"));
        }
        if (matches(call, "/settle")) {
            return Answer.json(200, Map.of("outcomes", call.outcomes()));
        }
        if (call.target().contains("/schedules/")) {
            return Answer.json(200, Map.of("schedule", call.target().replaceAll(".*/", "")));
        }
        if (matches(call, "/cluster")) {
            return Answer.json(200, Map.of("node", "n2", "leader", "n1"));
        }
        return Answer.json(200, matches(call, "/campaign") ? Map.of("term", "1") : Map.of());
    }

    static Answer held(String lock, long token) {
        return Answer.json(200, Map.of("lock", lock, "state", "HELD", "mode", "X", "token", Long.toString(token)));
    }

    static Answer waiting(String lock, String ticket) {
        var holder = Map.of("owner", "alice", "heldMillis", 240_000);
        return Answer.json(
                202,
                Map.of("lock", lock, "state", "WAITING", "ticket", ticket, "position", 3, "holders", List.of(holder)));
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}

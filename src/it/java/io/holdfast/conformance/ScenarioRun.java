package io.holdfast.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.docs.ReverseProxy;
import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Runs the steps of one scenario with one adapter; see {@code clients/conformance/README.md}. */
final class ScenarioRun implements AutoCloseable {

    private interface ClientLauncher {
        AdapterProcess start() throws IOException, InterruptedException;
    }

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([\\w.]+)}");
    private static final AtomicInteger RUNS = new AtomicInteger();
    private static final int LINES_SHOWN = 25;

    private final ConformanceCluster cluster;
    private final FaultyProxies proxies;
    private final ClientLauncher launcher;
    private final String name;
    private final ObjectNode variables;
    private final Map<String, ProxyFault> faults = new HashMap<>();
    private AdapterProcess client;

    private ScenarioRun(ConformanceCluster cluster, FaultyProxies proxies, ClientLauncher launcher, String name)
            throws IOException, InterruptedException {
        this.cluster = cluster;
        this.proxies = proxies;
        this.launcher = launcher;
        this.name = name;
        variables = JsonPatterns.object(
                Map.of("name", name, "node", cluster.urls().getFirst().toString(), "long", "ü".repeat(500)));
        client = launcher.start();
    }

    static void run(ConformanceCluster cluster, Adapter adapter, Scenario scenario)
            throws IOException, InterruptedException {
        var name = "run%04d".formatted(RUNS.incrementAndGet());
        var definition = scenario.definition();
        var environment = new HashMap<>(cluster.environment());
        var options = definition.deepCopy().withObjectProperty("options").put("sessionName", name);
        if (definition.has("role")) {
            environment.put("HOLDFAST_KEY", cluster.key(definition.get("role").asString()));
        }
        if (definition.has("ownPrincipal")) {
            environment.put("HOLDFAST_KEY", cluster.createKey(name, "writer"));
        }
        if (options.has("keyFile")) {
            options.put(
                    "keyFile",
                    Files.writeString(cluster.directory().resolve(name), environment.remove("HOLDFAST_KEY"))
                            .toString());
        }
        SSLContext tls = null;
        if (definition.has("tls")) {
            tls = cluster.authority(definition.get("tls").asString())
                    .bundle("proxy")
                    .createSslContext();
            var trusted = cluster.authority("trusted").root().toString();
            environment.putAll(Map.of("HOLDFAST_CA", trusted, "NODE_EXTRA_CA_CERTS", trusted));
        }
        try (var proxies = new FaultyProxies(cluster.proxyTargets(), tls);
                var balancer =
                        startBalancer(scenario, proxies, cluster.directory().resolve(name + "-balancer"))) {
            var urls = balancer == null ? proxies.urls() : List.of(URI.create("http://127.0.0.1:" + balancer.port()));
            environment.put(
                    "HOLDFAST_URL",
                    urls.stream()
                            .limit(definition.path("urls").asInt(urls.size()))
                            .map(URI::toString)
                            .collect(Collectors.joining(",")));
            try (var run =
                    new ScenarioRun(cluster, proxies, () -> new AdapterProcess(adapter, environment, options), name)) {
                run.runSteps(definition.get("steps"));
                assertThat(run.client.transcript())
                        .as("the output has no key")
                        .doesNotContainPattern("hf_\\p{XDigit}{16}_");
            }
        }
    }

    private static @Nullable ReverseProxy startBalancer(Scenario scenario, FaultyProxies proxies, Path directory)
            throws IOException {
        if (scenario.balancer().isEmpty()) {
            return null;
        }
        return new ReverseProxy(
                scenario.balancer().get(),
                node -> proxies.urls().get(node - 1).getPort(),
                Files.createDirectory(directory));
    }

    private void runSteps(JsonNode steps) throws InterruptedException {
        for (int number = 1; number <= steps.size(); number++) {
            var step = steps.get(number - 1);
            try {
                for (int i = 0; i < step.path("repeat").asInt(1); i++) {
                    perform(resolved(step));
                }
            } catch (AssertionError | IOException | RuntimeException e) {
                var requests = proxies.requests("^\\w+ [^/]").stream()
                        .map(it -> "%.1f s ago: %s".formatted((System.nanoTime() - it.nanos()) / 1e9, it.line()));
                throw new AssertionError(
                        "step %d %s%n%s%nThe adapter's last lines:%n%s%nThe last requests:%n%s"
                                .formatted(
                                        number,
                                        step,
                                        e.getMessage(),
                                        tail(client.transcript().lines()),
                                        tail(requests)),
                        e);
            }
        }
    }

    private static String tail(Stream<String> lines) {
        var all = lines.toList();
        return String.join("\n", all.subList(Math.max(0, all.size() - LINES_SHOWN), all.size()));
    }

    private ObjectNode resolved(JsonNode step) {
        var text = VARIABLE.matcher(step.toString())
                .replaceAll(variable -> Matcher.quoteReplacement(variables
                        .requiredAt("/" + variable.group(1).replace('.', '/'))
                        .asString()));
        return (ObjectNode) JsonPatterns.JSON.readTree(text);
    }

    private void perform(ObjectNode step) throws IOException, InterruptedException {
        var kind = step.propertyNames().iterator().next();
        var subject = step.get(kind);
        var label = step.path("as").asString("last");
        switch (kind) {
            case "call" -> variables.set(label, expectResult(start(step, subject), step));
            case "start" -> start(step, subject);
            case "copy" -> readUntilCopied(step, subject);
            case "await" -> expectResult(JsonPatterns.object(Map.of("id", subject)), step);
            case "see" -> variables.set(label, expectResult(subject, step));
            case "never" ->
                assertThat(client.poll(subject, seconds(step.get("for")))).isEmpty();
            case "http" -> variables.set(label, http(subject.asString().split(" ", 2), step));
            case "proxy" -> {
                faults.put(label, new ProxyFault(step));
                proxies.add(faults.get(label));
            }
            case "hit" ->
                Eventually.until(
                        AdapterProcess.TIMEOUT,
                        "the fault to apply",
                        faults.get(subject.asString())::hits,
                        hits -> hits > 0);
            case "heal" -> faults.get(subject.asString()).heal();
            case "requests" -> expectRequests(subject.asString(), step);
            case "connections" -> {
                assertThat(proxies.connections()).as("connections").isLessThanOrEqualTo(subject.asInt());
                assertThat(proxies.concurrentMax())
                        .as("concurrent requests")
                        .isLessThanOrEqualTo(step.required("concurrent").asInt());
            }
            case "sleep" -> Thread.sleep(seconds(subject));
            case "signal" -> client.signal(subject.asString());
            case "restart" -> {
                client.close();
                client = launcher.start();
            }
            case "handle" -> handle(seconds(subject));
            case "writeKey" -> Files.writeString(cluster.directory().resolve(name), subject.asString());
            case "exit" -> assertThat(client.awaitExit()).isEqualTo(subject.asInt());
            default -> throw new IllegalArgumentException("unknown step " + kind);
        }
    }

    /** Reads an entry until that needs no request. */
    private void readUntilCopied(ObjectNode step, JsonNode key) throws IOException, InterruptedException {
        var requests = proxies.observeEntryReads();
        long deadline = System.nanoTime() + AdapterProcess.TIMEOUT.toNanos();
        while (true) {
            int before = requests.hits();
            var read = JsonPatterns.object(Map.of("call", "get", "name", name, "key", key, "copies", true));
            expectResult(client.start(read), step);
            if (requests.hits() == before) {
                return;
            }
            assertThat(deadline - System.nanoTime()).as("time left for a hit").isPositive();
            Thread.sleep(20);
        }
    }

    /** Lets the handler of the next message succeed after the given time. */
    private void handle(Duration time) throws IOException, InterruptedException {
        var message = client.take(JsonPatterns.object(Map.of("event", "message")));
        Thread.sleep(time);
        client.call("finish", name, Map.of("task", message.get("task")));
    }

    private static Duration seconds(JsonNode number) {
        return Duration.ofMillis(Math.round(1000 * number.asDouble()));
    }

    private JsonNode start(ObjectNode step, JsonNode operation) throws IOException {
        var call = step.deepCopy().remove(List.of("start", "as", "expect", "repeat", "within"));
        if (step.has("as")) {
            call.set("id", step.get("as"));
        }
        return client.start(call.put("name", step.path("name").asString(name)).set("call", operation));
    }

    private JsonNode expectResult(JsonNode selector, ObjectNode step) throws InterruptedException {
        var line = client.take(selector, step.has("within") ? seconds(step.get("within")) : AdapterProcess.TIMEOUT);
        var expected = JsonPatterns.object(Map.of()).putNull("error").setAll(step.withObjectProperty("expect"));
        assertThat(JsonPatterns.matches(expected, line))
                .withFailMessage("got %s", line)
                .isTrue();
        return line;
    }

    /** A read is repeated until it matches, unless the step requires that at once. */
    private JsonNode http(String[] request, ObjectNode step) {
        if (!request[0].equals("GET")) {
            var body = new LinkedHashMap<String, JsonNode>();
            step.path("body").forEachEntry(body::put);
            return cluster.require(request[0], request[1], body);
        }
        var limit = step.has("now") ? Duration.ZERO : AdapterProcess.TIMEOUT;
        return Eventually.until(
                limit,
                "a match",
                () -> cluster.send("GET", request[1], Map.of()).body(),
                body -> JsonPatterns.matches(step.withObjectProperty("expect"), body));
    }

    private void expectRequests(String expression, JsonNode step) {
        int min = step.path("min").asInt(0);
        Eventually.until(
                AdapterProcess.TIMEOUT,
                min + " requests",
                () -> proxies.requests(expression).size(),
                count -> count >= min);
        var requests = proxies.requests(expression);
        assertThat(requests.size())
                .as("requests")
                .isLessThanOrEqualTo(step.path("max").asInt(Integer.MAX_VALUE));
        if (step.has("identical")) {
            assertThat(requests.stream()
                            .map(it -> List.of(it.line(), it.headers().getFirst("Idempotency-Key"), it.body()))
                            .distinct())
                    .hasSize(1);
        }
        step.path("headers")
                .forEachEntry((header, value) -> assertThat(requests)
                        .extracting(it -> it.headers().getFirst(header))
                        .containsOnly(value.asString()));
        if (step.has("span")) {
            assertThat(Duration.ofNanos(
                            requests.getLast().nanos() - requests.getFirst().nanos()))
                    .isGreaterThanOrEqualTo(seconds(step.get("span")));
        }
    }

    @Override
    public void close() {
        client.close();
    }
}

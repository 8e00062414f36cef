package io.holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.fixture.Launcher;
import io.holdfast.packaging.Expression.Selector;
import io.holdfast.packaging.Expression.Series;
import io.holdfast.testing.Authority;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/**
 * After a few requests, a node exposes every metric name, label and label value that the dashboard and alerts use.
 *
 * <p>Excluded by name: series created by Prometheus or by recording rules, and failures, which a healthy node does not
 * have.
 */
@DisabledOnOs(OS.WINDOWS)
@Tag(Lane.DELIVERY)
class MetricNamesIT {

    private static final Duration LONG = Duration.ofMinutes(6);
    private static final int POLLS_MAX = 300;
    private static final long POLL_MILLIS = 200;
    /** Series that Prometheus itself creates. */
    private static final Set<String> PROMETHEUS_SERIES = Set.of("up", "ALERTS");
    /** Labels that Prometheus adds when it scrapes a node. */
    private static final Set<String> ADDED_LABELS = Set.of("job", "instance", "node", "holdfast_cluster");

    private static final String FAILURE = "SERVER_ERROR";

    @TempDir
    private static Path home;

    private static Launcher launcher;
    private static List<Series> shown;

    @BeforeAll
    static void exerciseNode() throws Exception {
        launcher = new Launcher(home);
        launcher.embedNodes();
        var authority = Authority.of(home.resolve("certs"), "n1,127.0.0.1");
        launcher.set("SPRING_SSL_BUNDLE_PEM_NODE_KEYSTORE_CERTIFICATE", "file:" + authority.certificate("n1"));
        launcher.set("SPRING_SSL_BUNDLE_PEM_NODE_KEYSTORE_PRIVATEKEY", "file:" + authority.key("n1"));
        launcher.set("SPRING_SSL_BUNDLE_PEM_NODE_TRUSTSTORE_CERTIFICATE", "file:" + authority.root());
        var up = launcher.run(LONG, "up", "--nodes", "1");
        assertThat(up.exitCode()).as(up.output()).isZero();
        var grant = JsonMapper.shared().readTree(post("/api/v1/locks/a/acquire", "{\"owner\":\"a\",\"ttl\":\"10m\"}"));
        post("/api/v1/locks/a/acquire", "{\"owner\":\"b\"}");
        get("/api/v1/locks/a");
        post(
                "/api/v1/locks/a/release",
                "{\"session\":\"%s\",\"token\":\"%s\"}"
                        .formatted(
                                grant.path("session").asString(),
                                grant.path("token").asString()));
        put("/api/v1/queues/q", "{\"topic\":\"t\",\"match\":[\"paid\"]}");
        put("/api/v1/queues/q/schedules/s", "{\"every\":\"1h\",\"message\":{\"body\":1}}");
        post("/api/v1/topics/t/messages?subject=viewed", "{}");
        post("/api/v1/queues/q/messages", "{}");
        put("/api/v1/caches/c", "{}");
        for (int polls = 0; polls == 0 || !hasMeasured(); polls++) {
            assertThat(polls).as("polls until queue and cache meters appear").isLessThan(POLLS_MAX);
            useTheCache();
            Thread.sleep(POLL_MILLIS);
            shown = Series.parse(get("/actuator/prometheus"));
        }
    }

    /** Reads create copies on the node; a multi-entry write invalidates them, including the node's own. */
    private static void useTheCache() throws Exception {
        var entry = "/api/v1/caches/c/entries/%7Bx%7Da";
        get(entry);
        get(entry);
        post(
                "/api/v1/caches/c/entries/batch-put",
                "{\"items\":[{\"key\":\"{x}a\",\"value\":1},{\"key\":\"{x}b\",\"value\":2}],\"atomic\":true}");
    }

    /** A node refreshes its queue and cache metrics every few seconds. */
    private static boolean hasMeasured() {
        return Stream.of(
                        "holdfast_queue_messages",
                        "holdfast_queue_used_ratio",
                        "holdfast_schedule_lateness_seconds",
                        "holdfast_schedules_skipping",
                        "holdfast_cache_entries",
                        "holdfast_cache_wishes_total")
                .allMatch(
                        name -> shown.stream().anyMatch(series -> series.name().equals(name)));
    }

    @AfterAll
    static void down() {
        launcher.run(LONG, "down");
    }

    @Test
    void everyMetricOfHoldfastHasAHelpText() throws Exception {
        assertThat(get("/actuator/prometheus").lines().filter(line -> line.startsWith("# HELP holdfast_")))
                .isNotEmpty()
                .allMatch(line -> line.matches("# HELP \\w+ \\S.*"));
    }

    @Test
    void expiryIsReportedForTheCertificateAndItsAuthority() {
        assertThat(shown)
                .filteredOn(series -> series.name().equals("ssl_chain_expiry_seconds"))
                .extracting(series ->
                        series.labels().get("bundle") + " " + series.labels().get("source"))
                .containsExactlyInAnyOrder("node keystore", "node truststore");
    }

    @TestFactory
    Stream<DynamicTest> nodesExposeEveryMetricUsedByTheDashboard() throws IOException {
        return tests(Dashboard.read().expressions());
    }

    @TestFactory
    Stream<DynamicTest> nodesExposeEveryMetricUsedByTheAlertRules() throws IOException {
        return tests(Rules.read().expressions());
    }

    private static Stream<DynamicTest> tests(List<Expression> expressions) throws IOException {
        var recorded = Rules.read().recorded();
        return expressions.stream()
                .flatMap(expression -> expression.selectors().stream())
                .distinct()
                .filter(selector -> !PROMETHEUS_SERIES.contains(selector.metric()))
                .filter(selector -> !selector.metric().equals("holdfast_mirror_keeping")) // needs Redis
                .filter(selector -> !recorded.contains(selector.metric()))
                .map(MetricNamesIT::ofAHealthyNode)
                .map(selector -> DynamicTest.dynamicTest(
                        selector.toString(),
                        () -> assertThat(shown).anyMatch(series -> selector.selects(series, ADDED_LABELS))));
    }

    private static Selector ofAHealthyNode(Selector selector) {
        return new Selector(
                selector.metric(),
                selector.matchers().stream()
                        .filter(matcher -> !matcher.value().equals(FAILURE))
                        .toList());
    }

    private static String get(String path) throws Exception {
        return send(request(path).GET());
    }

    private static void put(String path, String body) throws Exception {
        send(request(path).header("Content-Type", "application/json").PUT(BodyPublishers.ofString(body)));
    }

    private static String post(String path, String body) throws Exception {
        return send(request(path).header("Content-Type", "application/json").POST(BodyPublishers.ofString(body)));
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + launcher.httpPort(1) + path));
    }

    private static String send(HttpRequest.Builder request) throws Exception {
        try (var client = HttpClient.newHttpClient()) {
            return client.send(request.build(), BodyHandlers.ofString()).body();
        }
    }
}

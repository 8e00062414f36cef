package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.DiagnosisProbe;
import io.holdfast.diagnosis.DiagnosisReport.Item;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.fixture.CommandLineProgram;
import io.holdfast.fixture.Tool;
import io.holdfast.harness.ClientAccess;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * Uses a cluster with one API key, over HTTP and with the command line. Requests go to n1, and are retried until they
 * are answered. The diagnosis is read from every node, so also from those that do not lead the subject.
 */
final class ClusterUser implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final String API = "/api/v1";

    private final ProcessCluster cluster;
    private final String key;
    private final HttpApi http;

    /** @param key empty if the cluster has no authentication */
    ClusterUser(ProcessCluster cluster, String key) {
        this.cluster = cluster;
        this.key = key;
        http = new HttpApi(cluster::url, Duration.ofSeconds(30), ClientAccess.OPEN.with(key));
    }

    /** Creates a key, and returns its user. */
    ClusterUser createUser(String principal, String role, String... rules) {
        var created = post("/keys", Map.of("principal", principal, "role", role, "rules", List.of(rules)));
        if (!created.hasNonNull("token")) {
            // The response to a retry lacks the secret.
            delete("/keys/" + created.path("key").asString());
            return createUser(principal, role, rules);
        }
        return new ClusterUser(cluster, created.path("token").asString());
    }

    JsonNode get(String path) {
        return successful(answer(_ -> http.get("n1", API + path)));
    }

    JsonNode put(String path, Map<String, ?> body) {
        return successful(answer(request -> http.put("n1", API + path, body, request)));
    }

    JsonNode post(String path, Map<String, ?> body) {
        return successful(tryPost(path, body));
    }

    /** Like {@link #post}, but returns a rejection too. */
    Answered tryPost(String path, Map<String, ?> body) {
        return answer(request -> http.post("n1", API + path, body, request));
    }

    void delete(String path) {
        successful(answer(request -> http.delete("n1", API + path, request)));
    }

    Answered actuator(String node, String path) {
        return answer(_ -> http.get(node, "/actuator" + path));
    }

    /** The value of a counter or a gauge, such as {@code holdfast.findings?tag=code:node-down}; 0 if there is none. */
    double metric(String node, String selector) {
        return actuator(node, "/metrics/" + selector)
                .body()
                .at("/measurements/0/value")
                .asDouble(0);
    }

    /** The number of responses with this problem code, on all nodes. */
    double problems(String code) {
        return cluster.names().stream()
                .mapToDouble(node -> metric(node, "holdfast.problems?tag=code:" + code))
                .sum();
    }

    /** Runs the command line, asserts that it succeeds, and returns its output. */
    String run(String... arguments) {
        var urls = cluster.names().stream().map(node -> cluster.url(node).toString());
        var command = new ArrayList<>(List.of(
                "XDG_CONFIG_HOME=" + cluster.directory(),
                "HOLDFAST_URL=" + urls.collect(Collectors.joining(",")),
                "HOLDFAST_KEY=" + key,
                CommandLineProgram.path().toString()));
        command.addAll(List.of(arguments));
        return new Tool("env").run(command.toArray(String[]::new));
    }

    String runCommandOf(Item finding) {
        assertThat(finding.command()).as("the command of %s", finding).isNotEmpty();
        return run(finding.command().toArray(String[]::new));
    }

    List<DiagnosisProbe> probes() {
        return cluster.names().stream()
                .map(node -> new DiagnosisProbe(http, node))
                .toList();
    }

    /** Waits until every node reports the finding with the severity of its code, and a remedy that contains the text. */
    Item awaitFinding(FindingCode code, String subject, String remedy) {
        var reports = probes().stream()
                .map(probe -> probe.await(
                        "%s (%s) with the remedy '%s'".formatted(code.word(), subject, remedy),
                        report -> report.find(code, subject)
                                .filter(item ->
                                        item.severity().equals(code.severity().word()))
                                .filter(item -> item.remedy().contains(remedy))
                                .isPresent()))
                .toList();
        return reports.getLast().find(code, subject).orElseThrow();
    }

    void awaitGone(FindingCode code, String subject) {
        probes().forEach(probe -> probe.awaitGone(code, subject));
    }

    private static Answered answer(Function<String, Reply> request) {
        var idempotencyKey = UUID.randomUUID().toString();
        return (Answered)
                Eventually.until(TIMEOUT, "an answer", () -> request.apply(idempotencyKey), Answered.class::isInstance);
    }

    private static JsonNode successful(Answered answer) {
        assertThat(answer.status()).as("%s", answer).isBetween(200, 299);
        return answer.body();
    }

    @Override
    public void close() {
        http.close();
    }
}

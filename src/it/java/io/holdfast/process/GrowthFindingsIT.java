package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.AUTHENTICATION_OFF;
import static io.holdfast.diagnosis.FindingCode.CLUSTER_DUPLICATED;
import static io.holdfast.diagnosis.FindingCode.ELECTION_TIMEOUT_UNSUITABLE;
import static io.holdfast.diagnosis.FindingCode.LIMIT_NEAR;
import static io.holdfast.diagnosis.FindingCode.MEMORY_FULL;
import static io.holdfast.diagnosis.FindingCode.NO_FAULT_TOLERANCE;
import static io.holdfast.diagnosis.FindingCode.PLACEMENT_AT_RISK;
import static io.holdfast.diagnosis.FindingCode.SETTING_INVALID;
import static io.holdfast.diagnosis.FindingCode.SINGLE_NODE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.diagnosis.DiagnosisProbe;
import io.holdfast.diagnosis.DiagnosisReport;
import io.holdfast.diagnosis.FindingScenario;
import io.holdfast.harness.ClientAccess;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.Links;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RoleCluster;
import io.holdfast.testing.Eventually;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The findings about the layout and settings of a cluster that grows from one node. Each test continues the last. */
@Timeout(900)
@TestMethodOrder(OrderAnnotation.class)
class GrowthFindingsIT {

    private static final ClientAccess ADMIN = ClientAccess.OPEN.with("hf_00000000000000aa_" + "A".repeat(43));
    private static final String ZONE = "holdfast.node.zone";
    private static final String ELECTION_MIN = "holdfast.raft.election-timeout-min";
    private static final String ELECTION_MAX = "holdfast.raft.election-timeout-max";
    private static final Pattern ADVISED_TIMEOUTS = Pattern.compile("set them to (\\d+ms) and (\\d+ms)");
    private static final Pattern ADVISED_JOIN = Pattern.compile("Set (holdfast\\.cluster\\.join)=(\\S+) ");

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    private static ProcessCluster cluster;
    private static RoleCluster api;

    @BeforeAll
    static void open() {
        assumeTrue(Links.supported(), "single links cannot be controlled here");
        cluster = ARTIFACTS.of(ProcessCluster.open(RoleCluster.plan("growth-findings", 1)
                .watchedBy(ADMIN)
                .with("holdfast.cluster.voters", 3)
                .with("holdfast.data-groups", 0)
                .with("holdfast.security.authentication", "required")
                .with("holdfast.security.cluster-secret", "0123456789abcdef".repeat(4))
                .with("holdfast.security.admin-key", ADMIN.key())));
        api = new RoleCluster(cluster, ADMIN);
    }

    @AfterAll
    static void close() {
        if (api != null) {
            api.close();
        }
    }

    @Test
    @Order(1)
    @FindingScenario({SINGLE_NODE, NO_FAULT_TOLERANCE})
    void lackOfFaultToleranceIsReportedUntilTheThirdNodeHasJoined() {
        at("n1").awaitHealthy();
        at("n1").awaitReportWith(SINGLE_NODE, "cluster").assertWithout(NO_FAULT_TOLERANCE);

        cluster.configure("n2", ZONE, "b");
        cluster.join("n2");
        var join = advice(at("n1").awaitFinding(SETTING_INVALID, "node n1"), ADVISED_JOIN);
        cluster.configure("n1", join.group(1), join.group(2));
        cluster.stop("n1");
        cluster.start("n1");
        cluster.awaitReady();
        at("n1").awaitReportWith(NO_FAULT_TOLERANCE, "cluster").assertWithout(SINGLE_NODE);

        cluster.configure("n3", ZONE, "c");
        cluster.configure("n3", "holdfast.memory.state-percent", "1");
        cluster.join("n3");
        at("n1").awaitGone(NO_FAULT_TOLERANCE).assertWithout(SINGLE_NODE);
        cluster.awaitReady();
    }

    /** The faults share two restarts of n1. */
    @Test
    @Order(2)
    @FindingScenario({PLACEMENT_AT_RISK, AUTHENTICATION_OFF, SETTING_INVALID, ELECTION_TIMEOUT_UNSUITABLE})
    void wrongSettingsAreReportedByAnotherNodeUntilTheyAreCorrected() {
        var n2 = at("n2");
        cluster.stop("n1");
        cluster.links().distance("n1", "n3", Duration.ofMillis(120));
        cluster.start(
                "n1",
                Map.of(
                        "holdfast.security.authentication",
                        "off",
                        "springdoc.use-fqn",
                        "true",
                        ELECTION_MIN,
                        "500ms",
                        ELECTION_MAX,
                        "1s"));

        var timeouts = advice(n2.awaitFinding(ELECTION_TIMEOUT_UNSUITABLE, "node n1"), ADVISED_TIMEOUTS);
        assertThat(n2.awaitFinding(PLACEMENT_AT_RISK, "cluster").remedy()).isEqualTo("Set " + ZONE + " on n1.");
        assertThat(n2.awaitFinding(SETTING_INVALID, "node n1").summary()).contains("springdoc.use-fqn");
        var report = n2.awaitReportWith(AUTHENTICATION_OFF, "node n1");
        assertThat(report.findings(AUTHENTICATION_OFF)).hasSize(1);
        assertThat(report.status()).isEqualTo("critical");

        cluster.configure("n1", ZONE, "a");
        cluster.stop("n1");
        cluster.start("n1", Map.of(ELECTION_MIN, timeouts.group(1), ELECTION_MAX, timeouts.group(2)));
        cluster.awaitReady();
        Eventually.until(
                RoleCluster.TIMEOUT,
                "n1 to measure its round trip",
                () -> api.get("n1", "/cluster").path("links"),
                links -> links.findValue("n3") != null);
        n2.awaitHealthy();
        cluster.links().distance("n1", "n3", Duration.ZERO);
    }

    @Test
    @Order(3)
    @FindingScenario(MEMORY_FULL)
    void nodeWithoutMemoryIsReportedUntilLocksAreReleased() {
        var session =
                api.post("n2", "/sessions", Map.of("ttl", "1h")).path("session").asString();

        var report = Eventually.until(
                RoleCluster.TIMEOUT,
                "the memory of n3 to be full",
                () -> {
                    acquireManyLocks(session);
                    return at("n2").report();
                },
                seen -> seen.find(MEMORY_FULL, "node n3").isPresent());

        assertThat(report.findings(MEMORY_FULL))
                .extracting(item -> item.severity())
                .containsExactly("critical");
        assertThat(report.find(LIMIT_NEAR, "limit state-memory")).isEmpty();
        RoleCluster.succeed(key -> api.http().delete("n2", RoleCluster.API + "/sessions/" + session, key));
        at("n2").awaitGone(MEMORY_FULL);
    }

    /** The old voters do not stop by themselves, because the restored node is no longer one of them. */
    @Test
    @Order(4)
    @FindingScenario(CLUSTER_DUPLICATED)
    void restoreBesideTheRunningClusterIsReportedUntilThatStops(@TempDir Path work) throws Exception {
        var others = cluster.namesWithout("n1");
        RoleCluster.succeed(key -> api.http().delete("n2", RoleCluster.API + "/cluster/nodes/n1?force=true", key));
        Eventually.until(
                RoleCluster.TIMEOUT,
                "n1 to be removed",
                () -> api.standings("n2").get("n1"),
                "REMOVED"::equals);
        cluster.kill("n1");
        cluster.wipe("n1");
        var archive = backUp("n2", work.resolve("backup.tar"));
        // Otherwise the empty node would learn of the old cluster, and refuse to restore.
        others.forEach(node -> cluster.refuse(node, "n1"));
        cluster.start("n1", Map.of("holdfast.restore", archive.toString(), "holdfast.cluster.join", ""));
        cluster.awaitReady("n1");
        cluster.healAll();

        assertThat(at("n1").awaitFinding(CLUSTER_DUPLICATED, "cluster").remedy())
                .isEqualTo("Stop all nodes of one of them.");

        others.forEach(cluster::stop);
        at("n1").awaitGone(CLUSTER_DUPLICATED);
    }

    private static DiagnosisProbe at(String node) {
        return new DiagnosisProbe(api.http(), node);
    }

    private static MatchResult advice(DiagnosisReport.Item finding, Pattern pattern) {
        assertThat(finding.remedy()).containsPattern(pattern);
        return pattern.matcher(finding.remedy()).results().findFirst().orElseThrow();
    }

    /** Tolerates rejections, which begin when the memory is full. */
    private static void acquireManyLocks(String session) {
        for (int request = 0; request < 4; request++) {
            var prefix = UUID.randomUUID() + "x".repeat(150);
            var locks = IntStream.range(0, 64)
                    .mapToObj(number -> Map.of("name", prefix + number, "mode", "X"))
                    .toList();
            var body = Map.of("session", session, "locks", locks);
            var answer =
                    RoleCluster.answer(key -> api.http().post("n2", RoleCluster.API + "/locks/acquire-all", body, key));
            assertThat(answer.status()).as("%s", answer).isIn(200, 429);
        }
    }

    private static Path backUp(String node, Path archive) {
        var request = ADMIN.request(cluster.url(node).resolve(RoleCluster.API + "/backup"))
                .build();
        try (var client = ADMIN.client().build()) {
            var toFile = BodyHandlers.ofFile(
                    archive, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING);
            Eventually.until(
                    RoleCluster.TIMEOUT,
                    "a backup",
                    () -> client.sendAsync(request, toFile).join().statusCode(),
                    status -> status == 200);
        }
        return archive;
    }
}

package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.DATA_QUARANTINED;
import static io.holdfast.diagnosis.FindingCode.DIAGNOSIS_INCOMPLETE;
import static io.holdfast.diagnosis.FindingCode.MEMBERSHIP_STALLED;
import static io.holdfast.diagnosis.FindingCode.NODE_DOWN;
import static io.holdfast.diagnosis.FindingCode.NODE_NOT_FOLLOWING;
import static io.holdfast.diagnosis.FindingCode.NO_LEADER;
import static io.holdfast.diagnosis.FindingCode.REBALANCING;
import static io.holdfast.diagnosis.FindingCode.REPLICA_DISPUTED;
import static io.holdfast.diagnosis.FindingCode.REPLICA_DIVERGED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.diagnosis.DiagnosisProbe;
import io.holdfast.diagnosis.DiagnosisReport;
import io.holdfast.diagnosis.FindingScenario;
import io.holdfast.fixture.Lane;
import io.holdfast.harness.ClientAccess;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.Links;
import io.holdfast.harness.NodeLogFiles;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.harness.RoleCluster;
import io.holdfast.harness.Uplink;
import io.holdfast.testing.Eventually;
import io.holdfast.workload.BulkEntries;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.util.FileSystemUtils;

/** The findings about damaged and moving replicas, and the diagnosis on each kind of node. Each test continues the last. */
@Timeout(900)
@Tag(Lane.STORAGE)
@TestMethodOrder(OrderAnnotation.class)
class ReplicaFindingsIT {

    private static final List<String> VOTERS = List.of("n1", "n2", "n3");
    private static final Pattern QUARANTINE = Pattern.compile("delete (quarantine/\\S+) in its data directory");
    private static final Pattern SERIES =
            Pattern.compile("holdfast_findings\\{.*code=\"([^\"]+)\".*severity=\"(?:warning|critical)\".*} (\\S+)");

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    private static ProcessCluster cluster;
    private static RoleCluster api;

    @BeforeAll
    static void open() {
        assumeTrue(Links.supported(), "single links cannot be controlled here");
        cluster = ARTIFACTS.of(ProcessCluster.open(RoleCluster.plan("replica-findings", 3)
                .with("holdfast.data-groups", 2)
                .with("holdfast.diagnosis.membership-change", "1s")));
        api = new RoleCluster(cluster, ClientAccess.OPEN);
    }

    @AfterAll
    static void close() {
        if (api != null) {
            api.close();
        }
    }

    @Test
    @Order(1)
    @FindingScenario({REPLICA_DISPUTED, REPLICA_DIVERGED, DATA_QUARANTINED})
    void damagedReplicaIsReportedAtEachStepOfItsRepair() throws IOException {
        var n1 = at("n1");
        cluster.expectAlarms();
        cluster.kill("n2");
        api.put("n1", "/queues/payments", Map.of("shards", 1));
        var id = api.post("n1", "/queues/payments/messages", Map.of("value", "amount-1000"))
                .path("id")
                .asString();
        api.get("n3", "/queues/payments/messages/" + id);
        cluster.kill("n3");
        assertThat(NodeLogFiles.alterUndetectably(cluster, "n3", "amount-1000", "amount-9000"))
                .isPositive();
        cluster.start("n3", Map.of("holdfast.verify.on-divergence", "report"));

        var dispute = n1.awaitAny(REPLICA_DISPUTED);
        assertThat(dispute.subject()).startsWith("raft-group data-");
        assertThat(dispute.remedy()).startsWith("Start all nodes");
        cluster.start("n2");

        assertThat(n1.awaitFinding(REPLICA_DIVERGED, "node n3").remedy()).contains("restart it with rebuild");
        n1.awaitGone(REPLICA_DISPUTED);
        cluster.restart("n3");

        var remedy = n1.awaitFinding(DATA_QUARANTINED, "node n3").remedy();
        n1.awaitGone(REPLICA_DIVERGED);
        var quarantine = QUARANTINE.matcher(remedy).results().findFirst().orElseThrow();
        assertThat(FileSystemUtils.deleteRecursively(cluster.dataDirectory("n3").resolve(quarantine.group(1))))
                .isTrue();
        n1.awaitHealthy();
    }

    @Test
    @Order(2)
    @FindingScenario({REBALANCING, MEMBERSHIP_STALLED})
    void slowMoveIsReportedUntilItHasFinished() {
        BulkEntries.write(api, "n1");
        VOTERS.forEach(node -> cluster.links().limit(node, Uplink.ofMegabits(1)));
        api.join("d1", "data");

        at("n1").awaitFinding(REBALANCING, "cluster");
        var stalled = at("n1").awaitAny(MEMBERSHIP_STALLED);
        assertThat(stalled.subject()).startsWith("raft-group data-");
        assertThat(stalled.summary()).endsWith("has not finished moving to d1.");

        cluster.healAll();
        api.awaitBalance(4);
        at("n1").awaitGone(REBALANCING);
        at("n1").awaitGone(MEMBERSHIP_STALLED);
    }

    @Test
    @Order(3)
    void healthyClusterIsOkOnEveryKindOfNode() {
        api.join("s1", "auto");
        api.join("e1", "edge");
        cluster.awaitReady();
        Eventually.until(
                RoleCluster.TIMEOUT,
                "a node of each kind",
                () -> api.standings("n1").values(),
                standings -> standings.containsAll(List.of("VOTER", "SPARE", "DATA", "EDGE")));

        cluster.names().forEach(node -> at(node).awaitHealthy());
        for (var node : cluster.names()) {
            var report = at(node).awaitHealthy();
            // Empty, unless the disk of this machine is low.
            var codes = report.findings().stream()
                    .filter(item -> !item.severity().equals("note"))
                    .map(DiagnosisReport.Item::code)
                    .collect(Collectors.toSet());
            awaitPublished(node, report.status(), gauge -> gauge.keySet().equals(codes));
        }
    }

    @Test
    @Order(4)
    void nodesWithoutAVoteReportTheLossOfTheMajority() {
        cluster.kill("n1");
        cluster.kill("n2");

        for (var node : List.of("s1", "d1", "e1")) {
            var report = at(node).await(
                            "a critical report on n1 and n2",
                            seen -> seen.status().equals("critical")
                                    && seen.missing().equals(List.of("n1", "n2"))
                                    && seen.findings(NODE_DOWN).size() == 2);
            assertThat(report.findings(NODE_DOWN))
                    .allSatisfy(down -> assertThat(down.remedy()).contains("Keep its data"));
            report.assertWithout(DIAGNOSIS_INCOMPLETE, NODE_NOT_FOLLOWING);
        }
        // A spare may forward the request to the former leader, but always publishes its own diagnosis.
        awaitPublished("s1", "critical", gauge -> gauge.getOrDefault(NODE_DOWN.word(), 0L) == 2);

        cluster.kill("n3");
        at("s1").await(
                        "its own report",
                        seen -> seen.missing().equals(VOTERS)
                                && seen.find(NO_LEADER, "raft-group coordination")
                                        .isPresent());
    }

    private static DiagnosisProbe at(String node) {
        return new DiagnosisProbe(api.http(), node);
    }

    /** Waits for this status in the health details, and for the gauge. */
    private static void awaitPublished(String node, String status, Predicate<Map<String, Long>> isWanted) {
        Eventually.until(
                RoleCluster.TIMEOUT,
                "the health details of " + node + " to be " + status,
                () -> api.http().get(node, "/actuator/health"),
                reply -> reply instanceof Answered answer
                        && answer.body()
                                .at("/components/diagnosis/details/status")
                                .asString("")
                                .equals(status));
        Eventually.until(RoleCluster.TIMEOUT, "the gauge of " + node, () -> gauge(node), isWanted);
    }

    /** The positive values of {@code holdfast_findings} by code, without notes. */
    private static Map<String, Long> gauge(String node) {
        var request = HttpRequest.newBuilder(cluster.url(node).resolve("/actuator/prometheus"))
                .build();
        try (var client = HttpClient.newHttpClient()) {
            var series = SERIES.matcher(client.sendAsync(request, BodyHandlers.ofString())
                            .join()
                            .body())
                    .results()
                    .toList();
            assertThat(series).isNotEmpty();
            return series.stream()
                    .filter(one -> !one.group(2).equals("0.0"))
                    .collect(Collectors.toMap(
                            one -> one.group(1), one -> (long) Double.parseDouble(one.group(2)), Long::sum));
        }
    }
}

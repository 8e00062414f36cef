package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.HTTP_BLOCKED;
import static io.holdfast.diagnosis.FindingCode.NODE_IMPAIRED;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.DiagnosisProbe;
import io.holdfast.diagnosis.DiagnosisReport;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.diagnosis.FindingScenario;
import io.holdfast.harness.ClientAccess;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.NodeDisks;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.SpeedBound;
import io.holdfast.workload.ServiceProbe;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.util.FileSystemUtils;

/** While one of three nodes has a lasting fault, the other two lead all groups, serve, and name the cause. */
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ImpairedNodeContract {

    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final String ADMIN_KEY = "hf_00000000000000aa_" + "A".repeat(43);

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    ProcessCluster cluster;
    NodeDisks disks;
    String leader;
    String follower;
    private HttpApi http;
    private ServiceProbe probe;

    /** Sets {@link #cluster}, and starts its nodes. */
    abstract void start(ClusterPlan plan) throws IOException;

    abstract URI url(String node);

    ClientAccess access() {
        return ClientAccess.OPEN;
    }

    @BeforeAll
    void open() throws IOException {
        var access = access().with(ADMIN_KEY);
        disks = new NodeDisks(3);
        start(disks.under(ClusterPlan.of("impaired", 3))
                .watchedBy(access)
                .with("holdfast.data-groups", ServiceProbe.DATA_GROUPS)
                .with("holdfast.raft.election-timeout-min", "1500ms")
                .with("holdfast.raft.election-timeout-max", "3s")
                .with("holdfast.security.authentication", "required")
                .with("holdfast.security.cluster-secret", "a".repeat(64))
                .with("holdfast.security.admin-key", ADMIN_KEY)
                .with("holdfast.audit.file-max", "64KB")
                .with("holdfast.audit.files-max", 1));
        http = new HttpApi(this::url, Duration.ofSeconds(10), access);
        probe = new ServiceProbe(http);
        Eventually.until(TIMEOUT, "the queues and the cache", () -> probe.createResources("n1"), Boolean::booleanValue);
    }

    @AfterAll
    void close() throws IOException {
        try (var _ = probe) {
            if (cluster != null) {
                disks.close(cluster);
            }
        }
    }

    @BeforeEach
    void awaitHealth() {
        for (var node : cluster.names()) {
            Eventually.until(TIMEOUT, node + " to serve", () -> probe.unserved(node), List::isEmpty);
            awaitReadiness(node, true);
        }
        awaitUnderTraffic(
                "n1",
                report -> report.findings(NODE_IMPAIRED).isEmpty()
                        && report.findings(HTTP_BLOCKED).isEmpty());
        leader = Eventually.until(TIMEOUT, "leaders", () -> probe.leaders("n1"), cluster.names()::containsAll)
                .getFirst();
        follower = cluster.namesWithout(leader).getFirst();
    }

    @Test
    @FindingScenario(NODE_IMPAIRED)
    void leaderWithAWrongClockIsReplacedAndNoClientGets401() {
        setClock(leader, Duration.ofMinutes(10));
        try {
            assertThat(probe.unserved(follower)).noneMatch(reply -> reply.contains("unauthenticated"));
            assertIsAvoided(leader, NODE_IMPAIRED, "clock");
            awaitReadiness(leader, false);
            assertThat(probe.unserved(leader)).isNotEmpty().noneMatch(reply -> reply.contains("unauthenticated"));
        } finally {
            setClock(leader, Duration.ZERO);
        }
        awaitReadiness(leader, true);
    }

    abstract void setClock(String node, Duration offset);

    @Test
    void leaderThatCannotWriteItsAuditTrailIsReplacedAndRecovers() throws IOException {
        var rotated = disks.of(leader).mountPoint().resolve("audit/audit.1.jsonl");
        Files.deleteIfExists(rotated);
        Files.createDirectory(rotated);
        try {
            Eventually.until(
                    TIMEOUT,
                    "a failed rotation",
                    () -> probe.unserved(leader),
                    _ -> cluster.logs(leader).contains("the audit trail cannot be written"));
            assertIsAvoided(leader, NODE_IMPAIRED, "audit");
            awaitReadiness(leader, false);
        } finally {
            Files.delete(rotated);
        }
        awaitHealth();
    }

    @Test
    void leaderWithAHungDiskIsReplacedAndTheLockOfADeadClientExpires() throws Exception {
        var lock = Map.of("owner", "dead", "ttl", "20s");
        Eventually.until(
                TIMEOUT,
                "a lock",
                () -> http.post(follower, "/api/v1/locks/dead/acquire", lock, "dead"),
                ServiceProbe::isSuccess);
        whileStalled(leader, Duration.ofMinutes(8), () -> {
            assertIsAvoided(leader, NODE_IMPAIRED, "stalled disk");
            awaitReadiness(leader, false);
            Eventually.until(
                    TIMEOUT,
                    "the lock to expire",
                    () -> http.get(follower, "/api/v1/locks/dead"),
                    reply -> reply instanceof Reply.Answered read
                            && read.body().path("state").asString("").equals("FREE"));
        });
        awaitHealth();
    }

    @Test
    void nodeExitsWhenItsFilesAreDeletedAndRejoinsWithAnEmptyDisk() throws IOException {
        var data = disks.of(follower).mountPoint();
        Files.move(data.resolve("raft"), data.resolve("deleted"));

        assertThat(cluster.awaitExit(follower, TIMEOUT)).isEqualTo(74);

        try (var entries = Files.list(data)) {
            entries.forEach(entry -> FileSystemUtils.deleteRecursively(entry.toFile()));
        }
        cluster.start(follower);
        awaitHealth();
    }

    void whileStalled(String node, Duration each, Runnable check) throws IOException, InterruptedException {
        var stalling = disks.of(node).stall(each, (int) Duration.ofMinutes(8).dividedBy(each));
        try {
            check.run();
        } finally {
            var sleeping = stalling.children().toList();
            stalling.destroy();
            sleeping.forEach(ProcessHandle::destroy);
            stalling.waitFor();
        }
    }

    /** Checks the service through these nodes, whichever node leads. */
    void awaitService(List<String> nodes) {
        nodes.forEach(node -> Eventually.until(TIMEOUT, node + " to serve", () -> probe.unserved(node), List::isEmpty));
    }

    void assertIsAvoided(String node, FindingCode code, String cause) {
        long start = System.nanoTime();
        var healthy = cluster.namesWithout(node);
        awaitUnderTraffic(
                healthy.getFirst(),
                report -> report.find(code, "node " + node)
                        .filter(finding -> finding.summary().contains(cause))
                        .isPresent());
        Eventually.until(TIMEOUT, "other leaders", () -> probe.leaders(healthy.getFirst()), healthy::containsAll);
        awaitService(healthy);
        new SpeedBound("reaction to " + cause, Duration.ofSeconds(cause.contains("slow") ? 30 : 15))
                .check(Duration.ofNanos(System.nanoTime() - start));
        healthy.forEach(other -> awaitReadiness(other, true));
    }

    /** A disk is measured only while it is written. */
    void awaitUnderTraffic(String node, Predicate<DiagnosisReport> condition) {
        new DiagnosisProbe(http, node).await("the expected findings", report -> {
            var unused = probe.unserved(node);
            return condition.test(report);
        });
    }

    void awaitReadiness(String node, boolean isReady) {
        Eventually.until(
                TIMEOUT,
                node + " to be " + (isReady ? "ready" : "unready"),
                () -> probe.isReady(node),
                ready -> ready == isReady);
    }
}

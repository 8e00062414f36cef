package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.CPU_LOW;
import static io.holdfast.diagnosis.FindingCode.NODE_DOWN;
import static io.holdfast.diagnosis.FindingCode.NODE_IMPAIRED;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.DiagnosisProbe;
import io.holdfast.diagnosis.FindingScenario;
import io.holdfast.fixture.Lane;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.ResourceLimits;
import io.holdfast.testing.Eventually;
import io.holdfast.workload.ServiceProbe;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node that alone lacks threads is replaced. A limit that all nodes share neither stops nor replaces any. */
@Timeout(400)
@Tag(Lane.SIGNALS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ResourceLimitsIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    private static ProcessCluster cluster;
    private static HttpApi http;
    private static ServiceProbe probe;

    @BeforeAll
    static void open() throws IOException {
        ResourceLimits.assumeAvailable();
        // The timeouts are long, so that Raft itself replaces no throttled leader.
        cluster = ARTIFACTS.of(ProcessCluster.withoutRelays(ClusterPlan.of("limits", 3)
                .asProcesses()
                .with("holdfast.data-groups", ServiceProbe.DATA_GROUPS)
                .with("holdfast.raft.election-timeout-min", "4s")
                .with("holdfast.raft.election-timeout-max", "6s")));
        cluster.names().forEach(cluster::start);
        http = new HttpApi(cluster::url, Duration.ofSeconds(10));
        probe = new ServiceProbe(http);
        Eventually.until(TIMEOUT, "the queues and the cache", () -> probe.createResources("n1"), Boolean::booleanValue);
    }

    @AfterAll
    static void close() {
        if (probe != null) {
            probe.close();
        }
    }

    @BeforeEach
    void awaitHealth() {
        awaitService(cluster.names());
        new DiagnosisProbe(http, "n1").awaitGone(NODE_IMPAIRED);
    }

    @Test
    @Order(1)
    void nodesThatAllLackThreadsKeepServingAndNameTheCause() throws InterruptedException {
        // A transfer that is in progress at the limit would make a restart necessary.
        var balanced = List.of("n3", "n2", "n1");
        Eventually.until(
                TIMEOUT,
                "balanced leaders",
                () -> probe.leaders("n1").stream().skip(1).toList(),
                balanced::equals);
        awaitHealth();
        try (var limits = new ResourceLimits(cluster)) {
            cluster.names().forEach(limits::exhaustThreads);
            cluster.names().forEach(node -> awaitCause("n1", node, "threads"));

            Thread.sleep(Duration.ofSeconds(6));

            assertThat(cluster.names()).allMatch(cluster::isRunning);
            awaitService(cluster.names());
        }
    }

    @Test
    @Order(2)
    @FindingScenario(CPU_LOW)
    void saturatedLeaderWithLittleCpuTimeIsReportedButNotImpaired() {
        var leader = cluster.awaitLeader();
        var others = cluster.namesWithout(leader);
        var isLoaded = new AtomicBoolean(true);
        try (var clients = Executors.newVirtualThreadPerTaskExecutor();
                var limits = new ResourceLimits(cluster)) {
            try {
                cluster.names().forEach(node -> limits.limitCpu(node, 10));
                for (int client = 0; client < 6; client++) {
                    clients.execute(() -> {
                        while (isLoaded.get()) {
                            var _ = probe.unserved(leader);
                        }
                    });
                }
                new DiagnosisProbe(http, others.getFirst()).awaitFinding(CPU_LOW, "node " + leader);

                assertThat(cluster.names())
                        .allSatisfy(node ->
                                assertThat(cluster.logs(node)).doesNotContainPattern("IMPAIRED cause=(?!THREADS)"));
            } finally {
                isLoaded.set(false);
            }
            awaitService(others);
        }
    }

    @Test
    @Order(3)
    void leaderThatAloneLacksThreadsExitsAndTheOthersNameTheCause() {
        var leader = cluster.awaitLeader();
        var others = cluster.namesWithout(leader);
        try (var limits = new ResourceLimits(cluster)) {
            limits.exhaustThreads(leader);

            assertThat(cluster.awaitExit(leader, TIMEOUT)).isEqualTo(3);
        }
        awaitService(others);
        new DiagnosisProbe(http, others.getFirst()).awaitFinding(NODE_DOWN, "node " + leader);
        awaitCause(others.getFirst(), leader, "threads");

        cluster.start(leader);
        awaitHealth();
    }

    private static void awaitCause(String observer, String node, String cause) {
        new DiagnosisProbe(http, observer)
                .await(
                        node + " to lack " + cause,
                        report -> report.find(NODE_IMPAIRED, "node " + node)
                                .filter(finding -> finding.summary().contains(cause))
                                .isPresent());
    }

    private static void awaitService(List<String> nodes) {
        nodes.forEach(node -> Eventually.until(TIMEOUT, node + " to serve", () -> probe.unserved(node), List::isEmpty));
    }
}

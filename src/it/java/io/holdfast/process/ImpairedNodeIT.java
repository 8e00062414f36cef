package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.FindingCode;
import io.holdfast.fixture.Lane;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.WallClocks;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.workload.ServiceProbe;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The faults that embedded nodes can have. */
@Tag(Lane.STORAGE)
class ImpairedNodeIT extends ImpairedNodeContract {

    @Override
    void start(ClusterPlan plan) {
        cluster = ARTIFACTS.of(ProcessCluster.withoutRelays(WallClocks.adjustable(plan)));
        cluster.names().forEach(cluster::start);
    }

    @Override
    URI url(String node) {
        return cluster.url(node);
    }

    @Override
    void setClock(String node, Duration offset) {
        WallClocks.set(cluster, node, offset);
    }

    @Test
    void nodeWithAWrongUrlLeadsNothingButStaysReady() {
        var members = cluster.names().stream()
                .map(node -> node + "/" + cluster.peerAddress(node) + "/"
                        + (node.equals(follower) ? "http://127.0.0.1:" + Ports.free() : url(node)));
        cluster.stop(follower);
        cluster.start(follower, Map.of("holdfast.cluster.members", String.join(",", members.toList())));

        assertIsAvoided(follower, FindingCode.HTTP_BLOCKED, "cannot be reached");
        awaitReadiness(follower, true);

        cluster.restart(follower);
        awaitHealth();
    }

    @Test
    void nodeWhoseRequestsHangIsUnreadyUntilOneCompletes(@TempDir Path logs) throws Exception {
        var pipe = logs.resolve("access_log.log");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        // Nothing reads the pipe, so the first lines fill it. Closing it makes further writes fail instead of block.
        try (var _ = new RandomAccessFile(pipe.toFile(), "rw")) {
            cluster.stop(follower);
            cluster.start(
                    follower,
                    Map.of(
                            "server.tomcat.accesslog.enabled",
                            "true",
                            "server.tomcat.accesslog.directory",
                            logs.toString(),
                            "server.tomcat.accesslog.rotate",
                            "false",
                            "server.tomcat.accesslog.pattern",
                            "x".repeat(8_000)));

            awaitUnderTraffic(
                    leader,
                    report -> !isReadyOnANewConnection(follower)
                            && report.find(FindingCode.NODE_IMPAIRED, "node " + follower)
                                    .filter(finding -> finding.summary().contains("hang after their response"))
                                    .isPresent());
        }
        awaitHealth();
    }

    private boolean isReadyOnANewConnection(String node) {
        try (var client = new ServiceProbe(this::url, Duration.ofSeconds(2))) {
            return client.isReady(node);
        }
    }

    @Test
    void verdictThatIsOnlyReportedKeepsTheNodeReady() {
        cluster.stop(follower);
        cluster.start(follower, Map.of("holdfast.health.on-impairment", "report"));
        awaitReadiness(follower, true);
        setClock(follower, Duration.ofMinutes(10));
        try {
            Eventually.until(TIMEOUT, "its verdict", () -> cluster.logs(follower), log -> log.contains("cause=CLOCK"));
            awaitUnderTraffic(
                    leader,
                    report -> !report.findings(FindingCode.NODE_IMPAIRED).isEmpty());

            awaitReadiness(follower, true);
        } finally {
            setClock(follower, Duration.ZERO);
            cluster.restart(follower);
        }
    }
}

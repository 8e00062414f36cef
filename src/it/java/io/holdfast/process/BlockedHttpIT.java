package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.HTTP_BLOCKED;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.DiagnosisProbe;
import io.holdfast.diagnosis.FindingScenario;
import io.holdfast.harness.BlockedHttpPort;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RetryingClient;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A leader whose connection limit is used up still replicates, so Raft would keep it. */
@Timeout(300)
class BlockedHttpIT {

    private static final int CONNECTIONS = 40;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @RegisterExtension
    final FailureArtifacts artifacts = new FailureArtifacts();

    @Test
    @FindingScenario(HTTP_BLOCKED)
    void blockedLeaderHandsOverAndItsLocksSurvive() {
        var cluster = artifacts.of(ProcessCluster.open(ClusterPlan.of("blocked-http", 2)
                .with("holdfast.data-groups", 0)
                .with("server.tomcat.keep-alive-timeout", "10m")
                .with("server.tomcat.max-connections", CONNECTIONS)));
        var leader = cluster.awaitLeader();
        var other = cluster.namesWithout(leader).getFirst();
        try (var api = new RetryingClient(cluster)) {
            var session = api.post(leader, "/locks/ledger/acquire", Map.of("owner", "alice", "ttl", "60s"))
                    .path("session")
                    .stringValue();

            try (var _ = new BlockedHttpPort(cluster.url(leader), CONNECTIONS)) {
                awaitLog(cluster, leader, "service=IMPAIRED cause=HTTP_BLOCKED");
                Eventually.until(
                        TIMEOUT, other + " to lead", () -> cluster.view(other).leader(), other::equals);

                api.post(other, "/sessions/" + session + "/keepalive", Map.of());
                assertThat(api.get(other, "/locks/ledger").path("holders")).hasSize(1);
                new DiagnosisProbe(api.once(), other).awaitFinding(HTTP_BLOCKED, "node " + leader);
            }
            awaitLog(cluster, leader, "service=NORMAL");
            new DiagnosisProbe(api.once(), other).awaitGone(HTTP_BLOCKED);
        }
    }

    private static void awaitLog(ProcessCluster cluster, String node, String text) {
        Eventually.until(TIMEOUT, text, () -> cluster.logs(node), log -> log.contains(text));
    }
}

package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.NODE_DUPLICATED;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.DiagnosisProbe;
import io.holdfast.diagnosis.FindingScenario;
import io.holdfast.harness.Claimant;
import io.holdfast.harness.ClientAccess;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RetryingClient;
import io.holdfast.testing.Eventually;
import io.holdfast.workload.ServiceProbe;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.util.FileSystemUtils;

/** A name belongs to one running node: a second claimant exits, and the first is undisturbed. */
@Timeout(300)
@TestMethodOrder(OrderAnnotation.class)
class NameClaimIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    @TempDir
    private static Path disks;

    private static ProcessCluster cluster;
    private static RetryingClient api;
    private static Map<String, String> identities;

    enum Role {
        FOLLOWER,
        LEADER;

        String node() {
            var leader = cluster.awaitLeader();
            return this == LEADER ? leader : cluster.namesWithout(leader).getFirst();
        }
    }

    /** The disks are copied while the nodes are stopped, because an embedded node cannot be paused. */
    @BeforeAll
    static void startClusterAndCopyItsDisks() throws IOException {
        cluster =
                ARTIFACTS.of(ProcessCluster.open(ClusterPlan.of("name-claim", 3).with("holdfast.data-groups", 1)));
        api = new RetryingClient(cluster);
        api.put("n1", "/queues/jobs", Map.of());
        api.post("n1", "/locks/ledger/acquire", Map.of("owner", "alice", "ttl", "1h"));
        cluster.names().forEach(cluster::kill);
        for (var node : cluster.names()) {
            FileSystemUtils.copyRecursively(cluster.dataDirectory(node), disks.resolve(node));
        }
        cluster.repair();
        identities = identitiesAt("n1");
    }

    @AfterAll
    static void closeClient() {
        api.close();
    }

    @ParameterizedTest
    @EnumSource
    void joiningNodeWithTheNameOfARunningNodeExits(Role role) {
        assertRefused(cluster.startNamesake(role.node(), Map.of()));
    }

    @Test
    void founderWithAnEmptyDiskAndTheNameOfARunningNodeExits(@TempDir Path empty) throws IOException {
        assertRefused(cluster.startCopy(Role.LEADER.node(), empty, Map.of()));
    }

    @ParameterizedTest
    @EnumSource
    void copyOfARunningNodeExits(Role role) throws IOException {
        var node = role.node();

        assertRefused(cluster.startCopy(node, disks.resolve(node), Map.of()));
    }

    /** The second claimant has the address that the member lists name. Runs last, because the node stays moved. */
    @Test
    @Order(Integer.MAX_VALUE)
    @FindingScenario(NODE_DUPLICATED)
    void oldMachineOfAMovedNodeExits() throws IOException {
        var node = Role.FOLLOWER.node();
        var others = cluster.namesWithout(node);
        cluster.stop(node);
        try (var moved = cluster.startCopy(node, cluster.dataDirectory(node), Map.of());
                var http = new HttpApi(_ -> ClientAccess.OPEN.at(moved.httpPort()), TIMEOUT)) {
            Eventually.until(
                    TIMEOUT, "the moved node to be ready", () -> http.get(node, "/readyz"), ServiceProbe::isSuccess);
            var newPort = Integer.toString(moved.httpPort());
            for (var other : others) {
                Eventually.until(
                        TIMEOUT,
                        "the new address",
                        () -> identitiesAt(other).get(node),
                        seen -> seen.endsWith(newPort));
            }
            var afterMove = identitiesAt(others.getFirst());

            cluster.start(node);

            // Other tests have caused the same finding with other addresses.
            var diagnosis = new DiagnosisProbe(api.once(), others.getFirst());
            diagnosis.await(
                    "the old machine to be reported",
                    report -> report.findings(NODE_DUPLICATED).stream()
                            .anyMatch(item -> item.subject().equals("node " + node)
                                    && item.severity().equals("critical")
                                    && item.summary().contains("process at " + cluster.peerAddress(node))));
            cluster.awaitExit(node, TIMEOUT);
            new Claimant(cluster.node(node)).assertRefused();
            others.forEach(other -> assertThat(identitiesAt(other)).isEqualTo(afterMove));
            Eventually.until(
                    TIMEOUT,
                    "the moved node to serve",
                    () -> http.post(
                            node,
                            "/api/v1/queues/jobs/messages",
                            Map.of(),
                            UUID.randomUUID().toString()),
                    ServiceProbe::isSuccess);
            diagnosis.awaitGone(NODE_DUPLICATED);
        }
    }

    private static void assertRefused(Claimant claimant) {
        try (claimant) {
            Eventually.until(TIMEOUT, "the second claimant to exit", claimant::exitCode, code -> {
                assertThat(cluster.names()).as("the nodes of the cluster").allMatch(cluster::isRunning, "is running");
                return code.isPresent();
            });
            claimant.assertRefused();
        }
        for (var node : cluster.names()) {
            cluster.awaitReady(node);
            assertThat(identitiesAt(node)).isEqualTo(identities);
            assertThat(api.get(node, "/locks/ledger").findValuesAsString("owner"))
                    .containsExactly("alice");
            api.post(node, "/queues/jobs/messages", Map.of());
        }
    }

    /** The peer id, standing and addresses of each node, as this node reports them. */
    private static Map<String, String> identitiesAt(String node) {
        return api.get(node, "/cluster")
                .path("nodes")
                .valueStream()
                .collect(toMap(
                        one -> one.path("node").asString(),
                        one -> String.join(
                                " ",
                                one.path("peer").asString(),
                                one.path("standing").asString(),
                                one.path("address").asString(),
                                one.path("client").asString())));
    }
}

package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.UPGRADE_UNFINISHED;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.core.FeatureBound;
import io.holdfast.diagnosis.DiagnosisProbe;
import io.holdfast.diagnosis.FindingScenario;
import io.holdfast.fixture.CommandLineProgram;
import io.holdfast.fixture.Lane;
import io.holdfast.fixture.Tool;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.CriticalFindings;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.PackagedJar;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RetryingClient;
import io.holdfast.harness.ServiceGap;
import io.holdfast.harness.Stalls;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.ProveOnly;
import io.holdfast.testing.SpeedBound;
import io.holdfast.workload.MixedLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Rolls an unfinished upgrade back, and then upgrades from the latest release node by node, both under load. {@code
 * tools/prove/build-release} builds the release's jar.
 */
@Timeout(900)
@Tag(Lane.LOADED)
class RollingUpgradeIT {

    private static final Path RELEASED_JAR =
            Path.of("target", "release", "holdfast.jar").toAbsolutePath();
    private static final int CLIENTS = 8;
    private static final int WRITES_BETWEEN = 300;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final SpeedBound GAP = new SpeedBound("longest gap in a rolling upgrade", Duration.ofSeconds(5));

    /** A node that stalls for this long may appear to be down while another one restarts. */
    private static final Duration SILENCE = Duration.ofSeconds(2);

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    @Test
    @FindingScenario(UPGRADE_UNFINISHED)
    void nothingIsLostOrRefusedAndTheReplicasMatchAfterEachStep(@TempDir Path directory) throws IOException {
        upgradeUnderLoad(directory, false);
    }

    @Test
    @ProveOnly
    void unfinishedUpgradeIsRolledBackAndRepeated(@TempDir Path directory) throws IOException {
        upgradeUnderLoad(directory, true);
    }

    private static void upgradeUnderLoad(Path directory, boolean rollsBackFirst) throws IOException {
        assumeTrue(
                Files.exists(RELEASED_JAR) || "required".equals(System.getProperty("holdfast.upgrade")),
                "run tools/prove/build-release first");
        var upgraded = PackagedJar.prepared();
        var released = PackagedJar.untrained(RELEASED_JAR, directory);
        var plan = new ClusterPlan("upgrade", 3, released.path(), released.jvmOptions(), Map.of())
                .withShortLog()
                .with("holdfast.data-groups", 2);
        var cluster = ARTIFACTS.of(ProcessCluster.open(plan));
        try (var api = new RetryingClient(cluster);
                var load = new MixedLoad(cluster.names(), cluster::url, "upgrade", CLIENTS)) {
            load.awaitWritesThroughAllNodes(WRITES_BETWEEN, TIMEOUT);
            var releasedClient = directory.resolve("holdfast");
            new Tool("curl").run("-fsS", "-o", releasedClient.toString(), cluster.url("n1") + "/cli/holdfast");
            if (rollsBackFirst) {
                rollBack(cluster, api, load, upgraded, released);
            }
            load.spare(() -> awaitDoctorSuccess(CommandLineProgram.path(), cluster));

            Runnable noCriticalFindings;
            try (var stalls = new Stalls();
                    var critical = new CriticalFindings(cluster)) {
                long from = System.nanoTime();
                cluster.names().forEach(node -> upgrade(cluster, api, load, node, upgraded));
                System.out.printf("upgrade: %s%n", load);
                GAP.check(load.longestGap(from, System.nanoTime()).length());
                load.spare(() -> {
                    assertUpgradeFinishes(api);
                    awaitDoctorSuccess(releasedClient, cluster);
                });
                var stall = stalls.worst(new ServiceGap(from, System.nanoTime()));
                noCriticalFindings = () -> Stalls.assertOrSkip(stall, SILENCE, critical::assertNone);
            }

            load.conclude();
            System.out.printf("whole run: %s%n", load);
            assertThat(load.failures().keySet()).noneMatch(failure -> failure.contains("this version"));
            // Last, because a stall of the machine skips the rest of the test.
            noCriticalFindings.run();
        }
    }

    private static void upgrade(
            ProcessCluster cluster, RetryingClient api, MixedLoad load, String node, PackagedJar upgraded) {
        cluster.stop(node);
        load.awaitWrites(CLIENTS, TIMEOUT);
        load.spare(() -> {
            cluster.start(node, upgraded);
            cluster.awaitReady();
        });
        load.awaitWritesThroughAllNodes(WRITES_BETWEEN, TIMEOUT);
        load.spare(() -> {
            useDeliveryLimits(cluster, api, node);
            assertFullChecksMatch(api, node);
            assertOldNodesAreReported(cluster, api, node);
        });
    }

    private static void assertUpgradeFinishes(RetryingClient api) {
        Eventually.until(
                TIMEOUT,
                "the feature level of this build",
                () -> api.get("n1", "/cluster").path("featureLevel").asInt(),
                level -> level == FeatureBound.CURRENT);
        api.awaitMatching("n1");
        new DiagnosisProbe(api.once(), "n1").awaitGone(UPGRADE_UNFINISHED);
    }

    /** A monitoring script may run the command line of either version. */
    private static void awaitDoctorSuccess(Path client, ProcessCluster cluster) {
        var script = "bash \"$0\" --url \"$1\" doctor; echo \"exit code $?\"";
        Eventually.until(
                TIMEOUT,
                "the doctor of " + client + " to succeed",
                () -> new Tool("bash")
                        .run("-c", script, client.toString(), cluster.url("n1").toString()),
                output -> output.contains("exit code 0"));
    }

    /**
     * Upgrades all nodes but the last, which holds the feature level back, and ends all while the clients write. The
     * release reads the log of a killed node and the last snapshot of a stopped one; the two are a majority.
     */
    private static void rollBack(
            ProcessCluster cluster, RetryingClient api, MixedLoad load, PackagedJar upgraded, PackagedJar released) {
        for (var node : List.of("n1", "n2")) {
            cluster.stop(node);
            load.spare(() -> {
                cluster.start(node, upgraded);
                cluster.awaitReady();
            });
        }
        api.put("n1", "/queues/paused", Map.of());
        api.post("n1", "/queues/paused/pause", Map.of("group", "a"));
        load.awaitWritesThroughAllNodes(WRITES_BETWEEN, TIMEOUT);
        cluster.kill("n1");
        cluster.stop("n2");
        cluster.kill("n3");

        load.spare(() -> {
            cluster.start("n1", released);
            cluster.start("n2", released);
            cluster.awaitReady();
            for (var node : List.of("n1", "n2")) {
                assertThat(api.get(node, "/queues/paused/groups?paused=true").findValuesAsString("group"))
                        .containsExactly("a");
            }
            cluster.start("n3", released);
            cluster.awaitReady();
        });
        load.awaitWritesThroughAllNodes(WRITES_BETWEEN, TIMEOUT);
        load.spare(() -> assertFullChecksMatch(api, "n1"));
    }

    /** The nodes are upgraded in the order of their names. */
    private static void assertOldNodesAreReported(ProcessCluster cluster, RetryingClient api, String upgraded) {
        var old = cluster.names().stream()
                .filter(node -> node.compareTo(upgraded) > 0)
                .toList();
        if (old.isEmpty()) {
            return;
        }
        var diagnosis = new DiagnosisProbe(api.once(), upgraded);
        Eventually.until(
                TIMEOUT,
                "the nodes of both versions to contribute to the diagnosis",
                () -> diagnosis.awaitReportWith(UPGRADE_UNFINISHED, "cluster").missing(),
                List::isEmpty);
        old.forEach(node -> assertThat(cluster.logs(node)).doesNotContain(" ERROR "));
    }

    /** The rules for these requests depend on the feature level, and their results pass between the versions. */
    private static void useDeliveryLimits(ProcessCluster cluster, RetryingClient api, String upgraded) {
        for (var node : cluster.names()) {
            var name = "limited-" + upgraded + "-" + node;
            var queue = "/queues/" + name;
            for (int count = 2; count > 0; count--) {
                var rate = Map.of("count", count, "per", "1h");
                api.put(node, queue, Map.of("topic", name, "whenFull", "skip", "bytesMax", 250, "groupRate", rate));
                for (int i = 0; i < 2; i++) {
                    api.post(node, "/topics/" + name + "/messages?group=a", Map.of("text", "x".repeat(70)));
                }
                if (count == 2) {
                    api.post(node, queue + "/receive", Map.of());
                }
            }
            assertThat(api.get(node, queue + "/stats").at("/counts/skipped").asInt())
                    .isPositive();
            assertThat(api.get(node, queue + "/groups").findValuesAsString("group"))
                    .containsExactly("a");
        }
    }

    /** Both versions must derive the same state from the same log. */
    private static void assertFullChecksMatch(RetryingClient api, String node) {
        var started = api.post(node, "/cluster/verify", Map.of())
                .path("groups")
                .valueStream()
                .collect(toMap(
                        check -> check.path("group").asString(),
                        check -> check.path("id").asLong()));
        Eventually.until(
                TIMEOUT,
                "all full checks to match",
                () -> api.get(node, "/cluster")
                        .path("groups")
                        .valueStream()
                        .flatMap(group ->
                                verdictsSince(started.get(group.path("group").asString()), group))
                        .toList(),
                Collections.nCopies(9, "MATCHING")::equals);
    }

    private static Stream<String> verdictsSince(long id, JsonNode group) {
        return group.findValues("fullCheck").stream()
                .filter(check -> check.path("id").asLong() >= id)
                .map(check -> check.path("verdict").asString());
    }
}

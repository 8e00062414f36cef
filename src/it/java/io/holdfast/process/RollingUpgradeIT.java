package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.process.Reply.Answered;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Upgrades a cluster from the latest release, one node at a time and under load. {@code prove/build-release} builds
 * the release's jar.
 */
@Timeout(900)
class RollingUpgradeIT {

    private static final Path RELEASED_JAR =
            Path.of("target", "release", "holdfast.jar").toAbsolutePath();
    private static final int CLIENTS = 8;
    private static final int WRITES_BETWEEN = 300;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration GAP_MAX = Duration.ofSeconds(5);

    /** A lock name that requires feature level 2. It must remain valid before the nodes agree on level 3. */
    private static final String NEW_NAME = "/locks/" + HttpApi.encoded("orders/42");

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    @Test
    void nothingIsLostOrRefusedAndTheReplicasMatchAfterwards() {
        assumeTrue(
                Files.exists(RELEASED_JAR) || "required".equals(System.getProperty("holdfast.upgrade")),
                "run prove/build-release first");
        var upgraded = PackagedJar.prepared();
        var plan = new ClusterPlan("upgrade", 3, RELEASED_JAR, PackagedJar.JVM_OPTIONS, Map.of())
                .withShortLog()
                .with("holdfast.data-groups", 2);
        var cluster = ARTIFACTS.of(ProcessCluster.open(plan));
        try (var stalls = new Stalls();
                var api = new RetryingClient(cluster);
                var load = new MixedLoad(cluster.names(), cluster::url, "upgrade", CLIENTS)) {
            load.awaitWrites(WRITES_BETWEEN, TIMEOUT);
            long from = System.nanoTime();
            for (var node : cluster.names()) {
                assertThat(api.once().post(node, "/api/v1/cluster/verify", Map.of(), "early-" + node))
                        .matches(reply -> !(reply instanceof Answered answered && answered.status() == 202));
                cluster.stop(node);
                load.spare(() -> {
                    cluster.start(node, upgraded);
                    cluster.awaitReady();
                });
                load.awaitWrites(WRITES_BETWEEN, TIMEOUT);
                assertNewNamesAreAccepted(cluster, api, node);
            }
            var longest = load.longestGap(from, System.nanoTime());
            var gap = longest.length();
            load.conclude();

            System.out.printf("MEASURED upgrade: %s; longest gap %d ms%n", load, gap.toMillis());
            assertThat(gap.minus(stalls.lost(longest))).isLessThan(GAP_MAX);
            assertThat(load.failures().keySet()).noneMatch(failure -> failure.contains("this version"));
            api.awaitMatching("n1");
            api.post("n1", "/cluster/verify", Map.of());
            Await.until(
                    TIMEOUT,
                    "all full checks to match",
                    () -> api.get("n1", "/cluster").findValues("fullCheck").stream()
                            .map(check -> check.path("verdict").asString())
                            .toList(),
                    Collections.nCopies(9, "MATCHING")::equals);
        }
    }

    private static void assertNewNamesAreAccepted(ProcessCluster cluster, RetryingClient api, String upgraded) {
        for (var node : cluster.names()) {
            var name = upgraded + "-" + node;
            api.post(node, NEW_NAME + name + "/acquire", Map.of("owner", name));
            api.put(node, "/queues/" + HttpApi.encoded("jobs/" + name), Map.of());
            api.post(node, "/queues/" + HttpApi.encoded("jobs/" + name) + "/messages", Map.of("from", name));
        }
    }
}

package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.harness.ContainerCluster;
import io.holdfast.harness.Reply;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.ProveOnly;
import io.holdfast.workload.MixedLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.testcontainers.DockerClientFactory;

/**
 * Runs three containers of the image and a Redis. Acknowledged writes survive kills, pauses, partitions, a rolling
 * restart, and adding and removing two nodes, and every node recovers. Skipped without a container engine, unless
 * {@code -Dholdfast.containers=required}.
 */
@Timeout(900)
class ClusterContainerIT {

    private static final int CLIENTS = 8;
    private static final int WRITES = 100;
    private static final Duration TRAFFIC_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration JOIN_TIMEOUT = Duration.ofMinutes(4);

    private static final String CACHE = "/api/v1/caches/stored";
    private static final int CACHE_BYTES = 3_000;
    private static final int ENTRIES = 40;

    private static ContainerCluster cluster;

    @BeforeAll
    static void open() {
        boolean required = System.getProperty("holdfast.containers", "").equals("required");
        assumeTrue(required || DockerClientFactory.instance().isDockerAvailable(), "no container engine is running");
        cluster = ContainerCluster.open(3);
    }

    @RegisterExtension
    static final AfterTestExecutionCallback LOGS = context -> {
        if (context.getExecutionException().isPresent()) {
            cluster.keepLogs(context.getRequiredTestMethod().getName());
        }
    };

    @AfterAll
    static void close() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void queuesAreMirroredToRedis() {
        Eventually.until(
                TIMEOUT,
                "the mirror to be active",
                () -> cluster.looks().get("n1", "/api/v1/mirror"),
                reply -> reply instanceof Answered answered
                        && answered.body().path("state").asString("").equals("keeping"));
    }

    @Test
    void evictedEntriesSurviveInRedisWhenANodeIsKilled() {
        // Far less than the total size of the entries, so most exist only in Redis.
        decided(
                "the cache to exist",
                key -> cluster.looks().put("n1", CACHE, Map.of("backing", "redis", "maxBytes", CACHE_BYTES), key));
        writeEntries("n1", 0, ENTRIES / 2);
        cluster.kill("n1");
        try {
            writeEntries("n2", ENTRIES / 2, ENTRIES);
            Eventually.until(
                    TIMEOUT,
                    "all entries to reach Redis",
                    () -> cluster.storedKeys("holdfast:cache:*:stored:*"),
                    keys -> keys.size() == ENTRIES);
        } finally {
            cluster.start("n1");
        }
        cluster.awaitReady();
        Eventually.until(
                TIMEOUT,
                "the cache to be within its size limit",
                () -> cluster.looks().get("n3", CACHE + "/stats"),
                reply -> reply instanceof Answered answered
                        && answered.body().path("dirty").asLong(-1) == 0
                        && answered.body().path("bytes").asLong(Long.MAX_VALUE) <= CACHE_BYTES);

        for (int i = 0; i < ENTRIES; i++) {
            var entry = CACHE + "/entries/key" + i;
            var read = decided(entry + " to be read", _ -> cluster.looks().get("n1", entry));
            assertThat(read.body().path("value").asInt(-1)).as(entry).isEqualTo(i);
        }
    }

    private static void writeEntries(String node, int from, int to) {
        for (int i = from; i < to; i++) {
            var entry = CACHE + "/entries/key" + i;
            var value = Map.of("value", i);
            decided(entry + " to be written", key -> cluster.looks().put(node, entry, value, key));
        }
    }

    /** Retries with a new idempotency key if the write is rejected because write-back is lagging. */
    private static Answered decided(String what, Function<String, Reply> request) {
        var key = new AtomicReference<>(UUID.randomUUID().toString());
        return (Answered) Eventually.until(TIMEOUT, what, () -> request.apply(key.get()), reply -> {
            if (reply instanceof Answered answered && answered.status() >= 400) {
                key.set(UUID.randomUUID().toString());
                return false;
            }
            return reply instanceof Answered;
        });
    }

    /** The faults run sequentially under one load, so that the data is verified only once. */
    @Test
    void nothingIsLostWhenTheLeaderIsKilledPausedAndCutOff() {
        try (var load = new MixedLoad(cluster.names(), cluster::url, "faults-" + System.nanoTime(), CLIENTS)) {
            load.awaitWrites(WRITES, TRAFFIC_TIMEOUT);
            under(load, "kill", cluster::kill, cluster::start);
            under(load, "pause", cluster::pause, cluster::resume);
            under(load, "disconnect", ClusterContainerIT::cutOff, cluster::connect);
            load.conclude();
        }
    }

    private static void cutOff(String leader) {
        cluster.disconnect(leader);
        Eventually.until(
                TIMEOUT, leader + " to step down", () -> cluster.leaderAsSeenBy(leader), seen -> !seen.equals(leader));
    }

    private static void under(MixedLoad load, String name, Consumer<String> inject, Consumer<String> heal) {
        var leader = cluster.awaitLeader();
        try {
            inject.accept(leader);
            cluster.awaitLeaderOtherThan(leader);
            load.awaitWrites(WRITES, TRAFFIC_TIMEOUT);
        } finally {
            // The next test needs three nodes, even if this one failed.
            load.spare(() -> {
                heal.accept(leader);
                cluster.awaitReady();
            });
        }
        load.awaitWritesThroughAllNodes(WRITES, TRAFFIC_TIMEOUT);
        System.out.printf("containers %s: %s%n", name, load);
    }

    /** {@link RollingRestartIT} covers this with processes, and the other tests here stop and start containers. */
    @Test
    @ProveOnly
    void nothingIsLostInARollingRestart() {
        try (var load = new MixedLoad(cluster.names(), cluster::url, "roll-" + System.nanoTime(), CLIENTS)) {
            for (var node : cluster.names()) {
                load.awaitWritesThroughAllNodes(WRITES, TRAFFIC_TIMEOUT);
                cluster.stop(node);
                load.awaitWrites(WRITES, TRAFFIC_TIMEOUT);
                load.spare(() -> {
                    cluster.start(node);
                    cluster.awaitReady();
                });
            }
            load.awaitWritesThroughAllNodes(WRITES, TRAFFIC_TIMEOUT);
            load.conclude();
            System.out.printf("containers roll: %s%n", load);
            assertThat(load.writes()).isGreaterThan(6 * WRITES);
        }
    }

    /** {@link GrowAndShrinkIT} covers this with processes. */
    @Test
    @ProveOnly
    void nothingIsLostWhenTheClusterGrowsToFiveAndShrinks() {
        var founders = cluster.names();
        try (var load = new MixedLoad(founders, cluster::url, "scale-" + System.nanoTime(), CLIENTS)) {
            load.awaitWrites(WRITES, TRAFFIC_TIMEOUT);
            long from = System.nanoTime();
            List<String> newcomers = new ArrayList<>();
            load.spare(() -> {
                newcomers.addAll(cluster.join(2));
                newcomers.forEach(node -> awaitStanding(node, "VOTER"));
                cluster.awaitReady();
            });
            load.awaitWrites(WRITES, TRAFFIC_TIMEOUT);
            load.spare(() -> newcomers.forEach(ClusterContainerIT::remove));
            load.awaitWrites(WRITES, TRAFFIC_TIMEOUT);
            var gap = load.longestGap(from, System.nanoTime()).length();
            load.conclude();
            System.out.printf("containers scale: %s, longest gap %d ms%n", load, gap.toMillis());
            assertThat(cluster.names()).isEqualTo(founders);
        }
    }

    private static void remove(String node) {
        Eventually.until(
                JOIN_TIMEOUT,
                node + " to be removed",
                () -> cluster.looks()
                        .delete("n1", "/api/v1/cluster/nodes/" + node, "remove-" + node + "-" + System.nanoTime()),
                reply -> reply instanceof Answered answered && answered.status() == 202);
        awaitStanding(node, "REMOVED");
        cluster.discard(node);
    }

    private static void awaitStanding(String node, String standing) {
        Eventually.until(
                JOIN_TIMEOUT,
                node + " to be " + standing,
                () -> cluster.looks().get("n1", "/api/v1/cluster"),
                reply -> reply instanceof Answered answered
                        && answered.body()
                                .path("nodes")
                                .valueStream()
                                .anyMatch(one -> one.path("node").asString().equals(node)
                                        && one.path("standing").asString().equals(standing)));
    }
}

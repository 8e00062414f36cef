package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.fixture.Lane;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.Fault;
import io.holdfast.harness.Links;
import io.holdfast.harness.NodeLogFiles;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RetryingClient;
import io.holdfast.harness.Uplink;
import io.holdfast.testing.Eventually;
import io.holdfast.workload.CacheWorkload;
import io.holdfast.workload.LockWorkload;
import io.holdfast.workload.QueueWorkload;
import io.holdfast.workload.SharedFault;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/**
 * Tests nodes on links that are slow, lose packets or silently drop all data.
 * Uses the default election timeouts. With {@code -Dholdfast.thorough=true} the snapshot size is 30 MB.
 */
@Timeout(600)
@Tag(Lane.FAULTS)
class NetworkFaultsIT {

    private static final int SNAPSHOT_MEGABYTES = Boolean.getBoolean("holdfast.thorough") ? 30 : 4;
    private static final int MEGABITS = 5;
    private static final int MESSAGE_BYTES = 100_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    private static ProcessCluster cluster;
    private static RetryingClient api;

    private final Random random = new Random(33);

    @BeforeAll
    static void open() {
        assumeTrue(Links.supported(), "single links cannot be controlled here");
        cluster = ARTIFACTS.of(ProcessCluster.open(ClusterPlan.of("network", 3)
                .with("holdfast.data-groups", 1)
                .with("holdfast.raft.read-timeout", "5s")
                .with("holdfast.raft.snapshot-size", "1MB")
                .with("holdfast.raft.segment-size", "256KB")
                .with("holdfast.raft.purge-gap", 1)));
        api = new RetryingClient(cluster);
    }

    @AfterAll
    static void close() {
        if (api != null) {
            api.close();
        }
    }

    @BeforeEach
    void restore() {
        cluster.repair();
    }

    private static JsonNode dataGroup(String node) {
        return api.get(node, "/cluster").at("/groups/1");
    }

    /** Waits until the data group has kept its leader for longer than the balancer needs to transfer leadership. */
    private static JsonNode settledDataGroup() {
        var seen = new AtomicReference<>(Map.entry(-1L, 0L));
        return Eventually.until(TIMEOUT, "a steady leader", () -> dataGroup("n1"), group -> {
            if (group.path("term").asLong() != seen.get().getKey()
                    || group.path("leader").isNull()) {
                seen.set(Map.entry(group.path("term").asLong(), System.nanoTime()));
            }
            return System.nanoTime() - seen.get().getValue()
                    > Duration.ofSeconds(8).toNanos();
        });
    }

    /** A batch of messages with random bodies, which compress poorly. */
    private Map<String, ?> batch(int messages) {
        return Map.of(
                "messages",
                Stream.generate(() -> {
                            var bytes = new byte[MESSAGE_BYTES * 3 / 4];
                            random.nextBytes(bytes);
                            return Map.of("body", Base64.getEncoder().encodeToString(bytes));
                        })
                        .limit(messages)
                        .toList());
    }

    private static void limitAllLinks() {
        cluster.names().forEach(node -> cluster.links().limit(node, Uplink.ofMegabits(MEGABITS)));
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    @Test
    void aLargeBatchAndASnapshotCrossSlowLinksWithoutAnElection() {
        api.put("n1", "/queues/slow", Map.of("shards", 1));
        var before = settledDataGroup();
        var leader = before.path("leader").asString();
        var followers = cluster.namesWithout(leader);

        limitAllLinks();
        long began = System.nanoTime();
        api.post(leader, "/queues/slow/messages/batch", batch(20));
        System.out.printf(
                "MEASURED a batch of 2 MB at %d Mbit/s: %d ms%n",
                MEGABITS, since(began).toMillis());
        assertThat(dataGroup(leader).path("term"))
                .as("the term after the batch")
                .isEqualTo(before.path("term"));

        cluster.healAll();
        cluster.kill(followers.getFirst());
        for (int megabytes = 2; megabytes < SNAPSHOT_MEGABYTES; megabytes++) {
            api.post(leader, "/queues/slow/messages/batch", batch(10));
        }
        // Trigger two more snapshots, so that the log entries that the follower needs are purged.
        api.put(leader, "/caches/filler", Map.of());
        for (int write = 0; write < 40; write++) {
            api.put(leader, "/caches/filler/entries/key", batch(1));
        }
        limitAllLinks();
        cluster.start(followers.getFirst());
        Eventually.until(
                TIMEOUT, "the transfer to begin", () -> isReceiving(followers.getFirst()), Boolean::booleanValue);
        began = System.nanoTime();
        cluster.kill(followers.getLast());

        Eventually.until(
                TIMEOUT, "the snapshot to arrive", () -> isReceiving(followers.getFirst()), receiving -> !receiving);
        System.out.printf(
                "MEASURED a snapshot of %d MB at %d Mbit/s: %d ms%n",
                SNAPSHOT_MEGABYTES, MEGABITS, since(began).toMillis());
        api.post(leader, "/queues/slow/messages/batch", batch(1));
        assertThat(dataGroup(leader).path("term"))
                .as("the term after the snapshot")
                .isEqualTo(before.path("term"));

        cluster.repair();
        followers.forEach(node -> api.post(node, "/queues/slow/messages/batch", batch(1)));
    }

    /** Whether the node is receiving a snapshot of the data group, which is the only group with a database. */
    private static boolean isReceiving(String node) {
        return Stream.of(NodeLogFiles.raftDirectory(cluster, node).toFile().listFiles())
                .map(group -> group.toPath().resolve("tmp").toFile().list())
                .anyMatch(transfers -> transfers != null && transfers.length > 0);
    }

    @Test
    void historiesAreLinearizableWhilePacketsAreLost() {
        SharedFault.inject(Fault.packetLoss(cluster), List.of(new LockWorkload(cluster), new CacheWorkload(cluster)));
    }

    @Test
    void unresponsiveConnectionsAreReplaced() {
        SharedFault.inject(Fault.silence(cluster), List.of(new LockWorkload(cluster), new QueueWorkload(cluster)));
    }
}

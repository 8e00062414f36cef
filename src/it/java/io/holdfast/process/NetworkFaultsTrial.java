package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.fixture.SpeedBound;
import io.holdfast.process.Reply.Answered;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * Tests nodes that address each other by host name, on links that are slow, lose packets or silently drop all data.
 * Uses the default election timeouts. With {@code -Dholdfast.thorough=true} the snapshot size is 30 MB.
 */
@Timeout(600)
class NetworkFaultsTrial {

    private static final int SNAPSHOT_MEGABYTES = Boolean.getBoolean("holdfast.thorough") ? 30 : 4;
    private static final int MEGABITS = 5;
    private static final int MESSAGE_BYTES = 100_000;
    private static final SpeedBound FAILOVER = new SpeedBound("failover without name lookups", Duration.ofSeconds(3));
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
                .withNames()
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
        return Await.until(TIMEOUT, "a steady leader", () -> dataGroup("n1"), group -> {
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
        Await.until(TIMEOUT, "the transfer to begin", () -> isReceiving(followers.getFirst()), Boolean::booleanValue);
        began = System.nanoTime();
        cluster.kill(followers.getLast());

        Await.until(
                TIMEOUT, "the snapshot to arrive", () -> isReceiving(followers.getFirst()), receiving -> !receiving);
        System.out.printf(
                "MEASURED a snapshot of %d MB at %d Mbit/s: %d ms%n",
                SNAPSHOT_MEGABYTES, MEGABITS, since(began).toMillis());
        api.post(leader, "/queues/slow/messages/batch", batch(1));
        assertThat(dataGroup(leader).path("term"))
                .as("the term after the snapshot")
                .isEqualTo(before.path("term"));
    }

    /** Whether the node is receiving a snapshot of the data group, which is the only group with a database. */
    private static boolean isReceiving(String node) {
        return Stream.of(NodeLogFiles.raftDirectory(cluster, node).toFile().listFiles())
                .map(group -> group.toPath().resolve("tmp").toFile().list())
                .anyMatch(transfers -> transfers != null && transfers.length > 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writesResumeAfterTheLeaderIsKilledWhileNamesDoNotResolve(boolean lookupsHang) throws Exception {
        if (lookupsHang) {
            cluster.nameService().hang();
        } else {
            cluster.nameService().fail();
        }
        Thread.sleep(NameService.PAST_THE_CACHE);
        var leader = cluster.awaitLeader();
        var survivors = cluster.namesWithout(leader);

        cluster.kill(leader);
        long began = System.nanoTime();
        api.post(survivors.getFirst(), "/sessions", Map.of("ttl", "5s"));

        FAILOVER.check(since(began));
        try (var client = HttpClient.newHttpClient()) {
            for (var node : survivors) {
                var forwarded = HttpRequest.newBuilder(cluster.url(node).resolve("/api/v1/sessions"))
                        .header("Holdfast-Routing", "forward")
                        .POST(HttpRequest.BodyPublishers.ofString("{\"ttl\":\"5s\"}"));
                assertThat(client.send(forwarded.build(), HttpResponse.BodyHandlers.ofString())
                                .statusCode())
                        .isEqualTo(201);
                Await.until(
                        TIMEOUT,
                        "a warning",
                        () -> cluster.logs(node).contains("does not resolve"),
                        Boolean::booleanValue);
            }
        }
    }

    /** The read timeout exceeds any election, so a read fails only if it keeps waiting for the old leader. */
    @Test
    void aReadDoesNotWaitForALeaderThatHasBeenReplaced() {
        var leader = cluster.awaitLeader();
        var followers = cluster.namesWithout(leader);
        followers.forEach(node -> api.get(node, "/locks/read"));
        cluster.pause(leader);
        var reads = followers.stream()
                .map(node -> CompletableFuture.supplyAsync(
                        () -> api.once().get(node, "/api/v1/locks/read"), Thread::startVirtualThread))
                .toList();

        assertThat(reads).allSatisfy(read -> assertThat(read.join()).isInstanceOf(Answered.class));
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

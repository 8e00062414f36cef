package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.Fault;
import io.holdfast.harness.Links;
import io.holdfast.harness.PackagedJar;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.harness.RetryingClient;
import io.holdfast.testing.Authority;
import io.holdfast.testing.Eventually;
import io.holdfast.workload.CacheWorkload;
import io.holdfast.workload.LockWorkload;
import io.holdfast.workload.SharedFault;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures three nodes behind delaying relays; see docs/internals/long-links.md. Not part of the build; run it on an
 * idle machine with {@code ./holdfast prove links}.
 */
@Timeout(1_200)
class LongLinksTrial {

    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final Duration FAR = Duration.ofMillis(80);
    private static final Duration VERY_FAR = Duration.ofMillis(250);
    private static final Duration JITTER = Duration.ofMillis(20);
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int FREEZES = 20;
    private static final int CLIENTS = 8;
    private static final String ENTRIES = "/caches/trial/entries/";

    @RegisterExtension
    final FailureArtifacts artifacts = new FailureArtifacts();

    private final AtomicInteger names = new AtomicInteger();

    private record Latency(double medianMillis, double p90Millis) {}

    @BeforeEach
    void requireLinks() {
        assumeTrue(Links.supported(), "single links cannot be controlled here");
    }

    @Test
    void aFarNodeDoesNotDelayWritesAndItsDiskIsAtMostASecondBehind() throws Exception {
        var plan = ClusterPlan.of("far-node", 3)
                .with("holdfast.node.region", "${region.{node}:near}")
                .with("region.n3", "far");
        var cluster = artifacts.of(ProcessCluster.open(plan, links -> moveThirdNode(links, FAR)));
        Map<String, Duration> ages;
        try (var api = new RetryingClient(cluster)) {
            api.put("n1", "/cluster/placement", Map.of("leaderRegions", List.of("near")));
            api.put("n1", "/caches/trial", Map.of());
            measure("warm-up", CLIENTS, 200, () -> write(api));
            Eventually.until(
                    TIMEOUT,
                    "near leaders",
                    () -> api.get("n1", "/cluster").path("groups").findValuesAsString("leader"),
                    leaders -> !leaders.contains("n3"));
            awaitRoundTrips(api);

            var far = measure("write, n3 at 80 ms", 1, 500, () -> write(api));
            moveThirdNode(cluster.links(), Duration.ZERO);
            var near = measure("write, no delay", 1, 500, () -> write(api));
            assertThat(far.medianMillis()).isLessThan(near.medianMillis() + 5);
            assertThat(far.p90Millis()).isLessThan(near.p90Millis() + 5);

            moveThirdNode(cluster.links(), FAR);
            assertNoneWasImpaired(cluster);
            ages = writeUntilCut(cluster, api);
        }
        NODES.forEach(cluster::kill);
        var restore = ClusterPlan.of("far-disk", 1).with("holdfast.restore", saveFromDisk(cluster, "n3"));
        try (var api = new RetryingClient(artifacts.of(ProcessCluster.open(restore)))) {
            var lost = ages.keySet().stream()
                    .filter(key -> !(api.once().get("n1", "/api/v1" + ENTRIES + key) instanceof Answered found
                            && found.body().path("value").asString("").equals(key)))
                    .map(ages::get)
                    .toList();
            var oldest = lost.stream().max(Comparator.naturalOrder()).orElse(Duration.ZERO);
            System.out.printf(
                    "archive: %d of %d writes missing, the oldest %d ms before the cut%n",
                    lost.size(), ages.size(), oldest.toMillis());
            assertThat(oldest).isLessThan(Duration.ofSeconds(1));
        }
    }

    @Test
    void requestsTakeAboutOneRoundTrip() {
        var cluster = openAt(FAR);
        try (var api = new RetryingClient(cluster)) {
            var leader = cluster.awaitLeader();
            var follower = cluster.namesWithout(leader).getFirst();
            Runnable acquire =
                    () -> api.post(leader, "/locks/" + nextName() + "/acquire", Map.of("owner", "alice", "ttl", "10m"));
            Runnable read = () -> api.get(follower, "/locks/name-1");
            measure("warm-up", 4 * CLIENTS, 100, acquire);
            measure("warm-up", 4 * CLIENTS, 60, read);
            awaitRoundTrips(api);

            var acquires = measure("acquire at 80 ms", CLIENTS, 60, acquire);
            var reads = measure("follower read at 80 ms", CLIENTS, 60, read);
            assertThat(acquires.medianMillis()).isLessThan(1.3 * FAR.toMillis());
            assertThat(reads.medianMillis()).isLessThan(1.2 * FAR.toMillis());
            assertNoneWasImpaired(cluster);
        }
    }

    @Test
    void historiesStayLinearizableWithJitter() {
        var cluster = openAt(FAR);
        try (var api = new RetryingClient(cluster)) {
            awaitRoundTrips(api);
        }
        cluster.links().distance(NODES, FAR, JITTER);
        for (var fault : List.of(Fault.pause(cluster), Fault.isolate(cluster), Fault.bridge(cluster))) {
            SharedFault.inject(fault, List.of(new LockWorkload(cluster, 300), new CacheWorkload(cluster, 600)));
        }
    }

    /** TLS is the harder case, because its handshake adds a round trip to each new connection. */
    @Test
    void everyFrozenLeaderIsReplacedWithinEightSeconds(@TempDir Path secrets) {
        var authority = Authority.of(secrets, "n1,127.0.0.1", "n2,127.0.0.1", "n3,127.0.0.1");
        var cluster = openAt(VERY_FAR, ClusterPlan.of("regions-tls", 3).withPeerTls(authority));
        var millis = new ArrayList<Long>();
        try (var api = new RetryingClient(cluster)) {
            for (int freeze = 0; freeze < FREEZES; freeze++) {
                NODES.forEach(node -> api.get(node, "/locks/name-1"));
                var frozen = cluster.awaitLeader();
                long begun = System.nanoTime();
                cluster.pause(frozen);
                api.post(
                        cluster.awaitLeaderOtherThan(frozen),
                        "/locks/" + nextName() + "/acquire",
                        Map.of("owner", "alice", "ttl", "10m"));
                millis.add((System.nanoTime() - begun) / 1_000_000);
                cluster.resume(frozen);
            }
        }
        System.out.println(
                "ms from the freeze to a write: " + millis.stream().sorted().toList());
        assertThat(millis).allMatch(time -> time < 8_000);
    }

    private ProcessCluster openAt(Duration roundTrip) {
        return openAt(roundTrip, ClusterPlan.of("regions", 3));
    }

    private ProcessCluster openAt(Duration roundTrip, ClusterPlan plan) {
        return artifacts.of(ProcessCluster.open(plan, links -> links.distance(NODES, roundTrip, Duration.ZERO)));
    }

    private static void assertNoneWasImpaired(ProcessCluster cluster) {
        NODES.forEach(node -> assertThat(cluster.logs(node)).doesNotContain("service=IMPAIRED"));
    }

    private static void moveThirdNode(Links links, Duration roundTrip) {
        links.distance("n1", "n3", roundTrip);
        links.distance("n2", "n3", roundTrip);
    }

    private static void awaitRoundTrips(RetryingClient api) {
        for (var node : NODES) {
            var links = Eventually.until(
                    TIMEOUT,
                    "round trips",
                    () -> api.get(node, "/cluster").path("links"),
                    seen -> seen.path("roundTripMillis").size() == 2);
            System.out.println(node + ": " + links);
        }
    }

    private String nextName() {
        return "name-" + names.incrementAndGet();
    }

    private String write(RetryingClient api) {
        var key = nextName();
        api.put("n1", ENTRIES + key, Map.of("value", key));
        return key;
    }

    /** Returns, by key, how long before n3 was cut off each write was acknowledged. */
    private Map<String, Duration> writeUntilCut(ProcessCluster cluster, RetryingClient api) {
        var acknowledged = new HashMap<String, Long>();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(3);
        while (System.nanoTime() - end < 0) {
            acknowledged.put(write(api), System.nanoTime());
        }
        cluster.isolate("n3");
        long cut = System.nanoTime();
        var ages = new HashMap<String, Duration>();
        acknowledged.forEach((key, nanos) -> ages.put(key, Duration.ofNanos(cut - nanos)));
        return ages;
    }

    private static Path saveFromDisk(ProcessCluster cluster, String node) throws IOException, InterruptedException {
        var archive = cluster.directory().resolve("far.backup");
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var process = new ProcessBuilder(
                        java,
                        "-jar",
                        PackagedJar.prepared().path().toString(),
                        "backup",
                        "save",
                        "--from-disk",
                        cluster.dataDirectory(node).toString(),
                        archive.toString())
                .redirectErrorStream(true)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return archive;
    }

    /** Concurrent clients pause at random between requests, so that they do not fall into step and share every entry. */
    private static Latency measure(String what, int clients, int requestsEach, Runnable request) {
        var millis = new double[clients * requestsEach];
        var running = IntStream.range(0, clients)
                .mapToObj(client -> CompletableFuture.runAsync(
                        () -> {
                            var random = new SplittableRandom(client);
                            for (int i = 0; i < requestsEach; i++) {
                                LockSupport.parkNanos(clients == 1 ? 0 : random.nextLong(FAR.toNanos() / 2));
                                long begun = System.nanoTime();
                                request.run();
                                millis[client * requestsEach + i] = (System.nanoTime() - begun) / 1e6;
                            }
                        },
                        Thread::startVirtualThread))
                .toList();
        running.forEach(CompletableFuture::join);
        Arrays.sort(millis);
        var latency = new Latency(millis[millis.length / 2], millis[millis.length * 9 / 10]);
        System.out.printf("%s: median %.1f ms, p90 %.1f ms%n", what, latency.medianMillis(), latency.p90Millis());
        return latency;
    }
}

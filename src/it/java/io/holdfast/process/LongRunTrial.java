package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.NodeFootprint;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.ResidentMemory;
import io.holdfast.workload.ExpiringSessions;
import io.holdfast.workload.LocksApi;
import io.holdfast.workload.MixedLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Simulates weeks of operation in minutes, with small segments and snapshots and two-second sessions. Resource use and
 * client latency must stay flat. Not part of the build: {@code ./holdfast prove hour load}. {@code
 * -Dholdfast.long-run=15} sets the duration in minutes; the first 6 are ignored, because idempotency records are kept
 * for 5.
 */
@Timeout(20_000)
class LongRunTrial {

    private static final Duration LENGTH = Duration.ofMinutes(Integer.getInteger("holdfast.long-run", 15));
    private static final Duration WARM_UP = Duration.ofMinutes(6);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(20);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final int CLIENTS = 4;

    /** The growth allowed between the two halves of the measured period. */
    private static final double GROWTH_MAX = 1.1;

    /** Generous, because a busy machine affects latency more than a defect would in this short time. */
    private static final double SLOWER_MAX = 2;

    /** The tolerance for allocator and JIT memory, which grows slightly even in a steady state. */
    private static final long NOISE_BYTES = 16 << 20;

    /** The tolerance for native allocations, which exclude the memory that the allocator keeps. */
    private static final long LEAK_BYTES = 4 << 20;

    private static final long NOISE_COUNT = 10;

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    private record Sample(long atNanos, Map<String, NodeFootprint> nodes) {}

    private final List<Sample> looks = new ArrayList<>();

    @Test
    void resourceUseAndLatencyStayFlat() throws IOException, InterruptedException {
        var cluster = ARTIFACTS.of(ProcessCluster.open(ClusterPlan.of("long-run", 3)
                .withJvmOption(ResidentMemory.JVM_OPTION)
                .with("holdfast.raft.snapshot-threshold", 2_000)
                .with("holdfast.raft.purge-gap", 100)
                .with("holdfast.raft.segment-size", "1MB")));
        try (var http = new HttpApi(cluster::url, REQUEST_TIMEOUT);
                var load = new MixedLoad(cluster.names(), cluster::url, "long", CLIENTS);
                var lives = new ExpiringSessions(cluster, new LocksApi(http), "short")) {
            long begun = System.nanoTime();
            long middle = begun + WARM_UP.plus(LENGTH).toNanos() / 2;
            long end = begun + LENGTH.toNanos();
            while (System.nanoTime() < end) {
                Thread.sleep(POLL_INTERVAL);
                look(cluster, http);
            }
            lives.stop();
            load.conclude();

            for (var node : cluster.names()) {
                printOwners(node);
                System.out.printf("%s: %s%n", node, ResidentMemory.trim(cluster.pid(node)));
            }
            long warm = begun + WARM_UP.toNanos();
            var before = lives.p99(warm, middle);
            var after = lives.p99(middle, end);
            System.out.printf(
                    "long run of %d min: %d writes, %d sessions expired, p99 %d ms, then %d ms%n",
                    LENGTH.toMinutes(), load.writes(), lives.count(), before.toMillis(), after.toMillis());
            for (var node : cluster.names()) {
                level(node, "heap", NodeFootprint::heap, NOISE_BYTES, warm, middle);
                level(node, "direct memory", NodeFootprint::direct, NOISE_BYTES, warm, middle);
                level(node, "native libraries", NodeFootprint::libraries, LEAK_BYTES, warm, middle);
                level(node, "resident memory", NodeFootprint::resident, NOISE_BYTES, warm, middle);
                level(node, "threads", NodeFootprint::threads, NOISE_COUNT, warm, middle);
                level(node, "open files", NodeFootprint::files, NOISE_COUNT, warm, middle);
                level(node, "disk", NodeFootprint::disk, NOISE_BYTES, warm, middle);
            }
            assertThat(after.toNanos()).as("p99").isLessThan((long) (SLOWER_MAX * before.toNanos()));
        }
    }

    private void look(ProcessCluster cluster, HttpApi http) throws IOException {
        var nodes = new TreeMap<String, NodeFootprint>();
        for (var node : cluster.names()) {
            nodes.put(node, NodeFootprint.of(cluster, http, node));
        }
        looks.add(new Sample(System.nanoTime(), nodes));
    }

    private void printOwners(String node) {
        var footprints = looks.stream().map(look -> look.nodes().get(node)).toList();
        for (var owner : footprints.getFirst().owners().keySet()) {
            var megabytes = footprints.stream()
                    .map(footprint -> footprint.owners().getOrDefault(owner, 0L) >> 20)
                    .toList();
            System.out.printf("%s: %s, resident MB over time: %s%n", node, owner, megabytes);
        }
    }

    private void level(
            String node, String what, ToLongFunction<NodeFootprint> figure, long noise, long from, long middle) {
        long before = median(node, figure, from, middle);
        long after = median(node, figure, middle, Long.MAX_VALUE);
        System.out.printf("%s: %s %d, then %d%n", node, what, before, after);
        assertThat(after).as("%s of %s", what, node).isLessThan((long) (GROWTH_MAX * before) + noise);
    }

    private long median(String node, ToLongFunction<NodeFootprint> figure, long from, long to) {
        var all = looks.stream()
                .filter(look -> look.atNanos() >= from && look.atNanos() < to)
                .mapToLong(look -> figure.applyAsLong(look.nodes().get(node)))
                .sorted()
                .toArray();
        return all[all.length / 2];
    }
}

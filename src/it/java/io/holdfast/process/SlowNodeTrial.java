package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.NodeDisks;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.workload.MixedLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * One node has a slow disk or slow links, and the cluster stays available and loses nothing. Not part of the build:
 * {@code ./holdfast prove hour damage}.
 */
@Timeout(1_200)
class SlowNodeTrial {

    private static final int CLIENTS = 4;
    private static final Duration WRITES_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration STALL = Duration.ofMillis(500);
    private static final int STALLS = 40;

    /** About as long as a disk hangs on a bad sector. */
    private static final Duration HANG = Duration.ofSeconds(20);

    private static final Duration GAP_MAX = Duration.ofSeconds(10);
    private static final int SLOW_MILLIS = 50;
    private static final int DELAY_CHANGES = 200;
    private static final Duration DELAY_PERIOD = Duration.ofMillis(100);

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    private static NodeDisks disks;
    private static ProcessCluster cluster;

    private interface Slowdown {

        void last() throws IOException, InterruptedException;
    }

    @BeforeAll
    static void open() throws IOException {
        disks = new NodeDisks(3);
        cluster = ARTIFACTS.of(
                ProcessCluster.open(disks.under(ClusterPlan.of("slow", 3).asProcesses())));
    }

    @AfterAll
    static void close() throws IOException {
        if (cluster != null) {
            disks.close(cluster);
        }
    }

    @Test
    void clusterStaysAvailableWhenTheLeaderDiskIsSlow() throws IOException, InterruptedException {
        var leader = cluster.awaitLeader();
        during("slow disk of the leader", () -> stall(leader, STALL, STALLS));
        assertThat(cluster.awaitLeader()).isNotEqualTo(leader);
    }

    @Test
    void clusterStaysAvailableWhenAFollowerDiskIsSlow() throws IOException, InterruptedException {
        var follower = cluster.namesWithout(cluster.awaitLeader()).getFirst();
        during("slow disk of a follower", () -> stall(follower, STALL, STALLS));
    }

    @Test
    void clusterStaysAvailableWhenTheLeaderDiskHangs() throws IOException, InterruptedException {
        var leader = cluster.awaitLeader();
        during("hanging disk of the leader", () -> stall(leader, HANG, 1));
        assertThat(cluster.awaitLeader()).isNotEqualTo(leader);
    }

    /** Simulates packet loss on a long-distance link with intermittent delays. */
    @Test
    void clusterStaysAvailableWhenTheLeaderLinksAreSlow() throws IOException, InterruptedException {
        var leader = cluster.awaitLeader();
        long term = cluster.view(leader).term();
        during("slow links of the leader", () -> {
            var random = new SplittableRandom(Long.getLong("seed", 1));
            for (int change = 0; change < DELAY_CHANGES; change++) {
                for (var peer : cluster.namesWithout(leader)) {
                    cluster.delay(leader, peer, Duration.ofMillis(random.nextInt(2 * SLOW_MILLIS)));
                    cluster.delay(peer, leader, Duration.ofMillis(random.nextInt(2 * SLOW_MILLIS)));
                }
                LockSupport.parkNanos(DELAY_PERIOD.toNanos());
            }
            cluster.healAll();
        });
        assertThat(cluster.view(cluster.awaitLeader()).term()).as("elections").isEqualTo(term);
    }

    private static void stall(String node, Duration each, int times) throws IOException, InterruptedException {
        var stalling = disks.of(node).stall(each, times);
        assertThat(stalling.waitFor(2 * each.toMillis() * times + 60_000, TimeUnit.MILLISECONDS))
                .isTrue();
    }

    private static void during(String what, Slowdown trouble) throws IOException, InterruptedException {
        var before = cluster.awaitLeader();
        try (var load = new MixedLoad(
                cluster.names(), cluster::url, what.replace(' ', '-') + "-" + System.nanoTime(), CLIENTS)) {
            load.awaitWrites(200, WRITES_TIMEOUT);
            long from = System.nanoTime();
            int writes = load.writes();
            trouble.last();
            long to = System.nanoTime();
            int during = load.writes() - writes;
            var after = cluster.awaitLeader();
            load.awaitWritesThroughAllNodes(200, WRITES_TIMEOUT);
            var gap = load.longestGap(from, to).length();
            System.out.printf(
                    "%s: %d writes in %d s, longest time without one %d ms, leader %s, then %s%n",
                    what, during, (to - from) / 1_000_000_000, gap.toMillis(), before, after);
            load.conclude();
            assertThat(gap).isLessThan(GAP_MAX);
        }
    }
}

package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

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
 * The disk or the links of one node are slow, and the cluster goes on: no client waits for long, and nothing is lost. Not
 * part of the build: {@code ./holdfast prove hour damage}.
 */
@Timeout(1_200)
class SlowNodeTrial {

    private static final int CLIENTS = 4;
    private static final Duration WRITES_LIMIT = Duration.ofMinutes(2);
    private static final Duration STALL = Duration.ofMillis(500);
    private static final int STALLS = 40;

    /** As long as a disk hangs that tries to read a bad sector. */
    private static final Duration HANG = Duration.ofSeconds(20);

    private static final Duration GAP_MAX = Duration.ofSeconds(10);
    private static final int SLOW_MILLIS = 50;
    private static final int WEATHER_CHANGES = 200;
    private static final Duration WEATHER = Duration.ofMillis(100);

    @RegisterExtension
    static final FailureArtifacts EVIDENCE = new FailureArtifacts();

    private static NodeDisks disks;
    private static ProcessCluster cluster;

    private interface Trouble {

        void last() throws IOException, InterruptedException;
    }

    @BeforeAll
    static void open() throws IOException {
        disks = new NodeDisks(3);
        cluster = EVIDENCE.of(ProcessCluster.open(disks.under(ClusterPlan.of("slow", 3))));
    }

    @AfterAll
    static void close() throws IOException {
        if (cluster != null) {
            disks.close(cluster);
        }
    }

    @Test
    void aLeaderWhoseDiskIsSlow() throws IOException, InterruptedException {
        var leader = cluster.awaitLeader();
        during("slow disk of the leader", () -> stall(leader, STALL, STALLS));
        assertThat(cluster.awaitLeader()).isNotEqualTo(leader);
    }

    @Test
    void aFollowerWhoseDiskIsSlow() throws IOException, InterruptedException {
        var follower = cluster.namesWithout(cluster.awaitLeader()).getFirst();
        during("slow disk of a follower", () -> stall(follower, STALL, STALLS));
    }

    @Test
    void aLeaderWhoseDiskHangs() throws IOException, InterruptedException {
        var leader = cluster.awaitLeader();
        during("hanging disk of the leader", () -> stall(leader, HANG, 1));
        assertThat(cluster.awaitLeader()).isNotEqualTo(leader);
    }

    /** As with lost packets on a long way: now and then what is sent takes longer. */
    @Test
    void aLeaderWhoseLinksAreSlow() throws IOException, InterruptedException {
        var leader = cluster.awaitLeader();
        long term = cluster.view(leader).term();
        during("slow links of the leader", () -> {
            var random = new SplittableRandom(Long.getLong("seed", 1));
            for (int change = 0; change < WEATHER_CHANGES; change++) {
                for (var peer : cluster.namesWithout(leader)) {
                    cluster.delay(leader, peer, Duration.ofMillis(random.nextInt(2 * SLOW_MILLIS)));
                    cluster.delay(peer, leader, Duration.ofMillis(random.nextInt(2 * SLOW_MILLIS)));
                }
                LockSupport.parkNanos(WEATHER.toNanos());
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

    private static void during(String what, Trouble trouble) throws IOException, InterruptedException {
        var before = cluster.awaitLeader();
        try (var load = new MixedLoad(
                cluster.names(), cluster::url, what.replace(' ', '-') + "-" + System.nanoTime(), CLIENTS)) {
            load.awaitWrites(200, WRITES_LIMIT);
            long from = System.nanoTime();
            int writes = load.writes();
            trouble.last();
            long to = System.nanoTime();
            int during = load.writes() - writes;
            var after = cluster.awaitLeader();
            load.awaitWrites(200, WRITES_LIMIT);
            var gap = load.longestGap(from, to).length();
            System.out.printf(
                    "%s: %d writes in %d s, longest time without one %d ms, leader %s, then %s%n",
                    what, during, (to - from) / 1_000_000_000, gap.toMillis(), before, after);
            load.conclude();
            assertThat(gap).isLessThan(GAP_MAX);
        }
    }
}

package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Measures the write outage when the leader is killed or shut down, and checks it against the documented figures.
 * Scheduling delay on this machine is measured at the same time and subtracted from each outage, because every step of
 * an election suffers it. Both values are printed, to show whether a result depended on the correction; on an idle
 * machine it is zero.
 */
@OnSharedCluster
@Timeout(7_200) // long enough for a soak run; each wait has its own timeout
class LeaderKillIT {

    private static final boolean SOAK = Boolean.getBoolean("holdfast.soak");
    private static final int KILLS = SOAK ? 100 : LoadThrottle.THOROUGH ? 9 : 1;
    private static final int ENDS = SOAK ? 50 : LoadThrottle.THOROUGH ? 5 : 1;

    /** The target on an otherwise idle machine; see docs/internals/benchmark.md. */
    private static final Duration KILL_MEDIAN_GOAL = Duration.ofMillis(1_200);

    private static final Duration STOP_MEDIAN_GOAL = Duration.ofMillis(700);
    /** With a smaller margin, a busy machine would fail the test as often as a defect would. */
    private static final int SLACK = 2;

    private static final Duration WORST_MAX = Duration.ofSeconds(5);
    private static final int WARM_WRITES = LoadThrottle.THOROUGH ? 1_000 : 300;
    private static final Duration WARM_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration CALM = Duration.ofSeconds(2);

    private static ProcessCluster cluster;
    private static HttpApi http;
    private static LocksApi locks;

    /** The longest time without a write during a fault, and the scheduling delay within it. */
    private record Outage(ServiceGap gap, Duration stalled, Duration worstStall) {

        /** The gap minus the scheduling delay. */
        Duration net() {
            return gap.length().minus(stalled);
        }

        @Override
        public String toString() {
            return "%d ms, of it stalled %d ms, at worst %d ms"
                    .formatted(gap.length().toMillis(), stalled.toMillis(), worstStall.toMillis());
        }
    }

    private record Outages(List<Outage> leaving, List<Outage> returning) {}

    @BeforeAll
    static void open(ProcessCluster shared) {
        cluster = shared;
        http = new HttpApi(cluster::url, Duration.ofSeconds(3));
        locks = new LocksApi(http);
    }

    /** One test may have left a node down when it failed. */
    @BeforeEach
    void startAll() {
        cluster.names().stream().filter(node -> !cluster.isRunning(node)).forEach(cluster::start);
        cluster.awaitReady();
    }

    @AfterAll
    static void close() {
        http.close();
    }

    @Test
    void killingTheLeaderInterruptsWritesForAboutASecond() {
        var outages = lose("kill", KILLS, cluster::kill);

        holds(outages, KILL_MEDIAN_GOAL);
    }

    @Test
    void gracefulLeaderShutdownInterruptsWritesOnlyBriefly() {
        var outages = lose("term", ENDS, cluster::stop);

        holds(outages, STOP_MEDIAN_GOAL);
    }

    private static Outages lose(String how, int times, Consumer<String> inject) {
        var heldLocks = new HeldLocks(cluster, locks, how + "-before");
        heldLocks.take(3);
        var outages = new Outages(new ArrayList<>(), new ArrayList<>());
        try (var stalls = new Stalls();
                var probe = new WriteProbe(cluster, locks, how)) {
            Await.until(WARM_TIMEOUT, "a warm cluster", probe::count, count -> count > WARM_WRITES);
            for (int time = 1; time <= times; time++) {
                var leader = cluster.awaitLeader();
                long struck = System.nanoTime();
                inject.accept(leader);
                cluster.awaitLeaderOtherThan(leader);
                LockSupport.parkNanos(CALM.toNanos());
                long begun = System.nanoTime();
                cluster.start(leader);
                cluster.awaitReady();
                cluster.names().forEach(heldLocks::assertAllReportedBy);
                LockSupport.parkNanos(CALM.toNanos());
                long over = System.nanoTime();

                var leaving = outage(probe.longestGap(struck, begun), stalls);
                var returning = outage(probe.longestGap(begun, over), stalls);
                outages.leaving().add(leaving);
                outages.returning().add(returning);
                System.out.printf(
                        "%s %2d of %s: %s; on return %s; failures %s%n",
                        how, time, leader, leaving, returning, probe.failures(struck, over));
            }
        }
        System.out.printf(
                "%s: %d times, leaving %s; returning %s%n",
                how, times, summary(outages.leaving()), summary(outages.returning()));
        return outages;
    }

    private static Outage outage(ServiceGap gap, Stalls stalls) {
        return new Outage(gap, stalls.lost(gap), stalls.worst(gap));
    }

    private static String summary(List<Outage> outages) {
        return "net of stalls p50 %d ms, max %d ms; as measured %s ms"
                .formatted(
                        median(outages).toMillis(),
                        worst(outages).toMillis(),
                        outages.stream()
                                .map(outage -> outage.gap().length().toMillis())
                                .sorted()
                                .toList());
    }

    /** Uses the upper median, which is the conservative choice. */
    private static void holds(Outages outages, Duration medianGoal) {
        assertThat(median(outages.leaving())).as("median").isLessThanOrEqualTo(medianGoal.multipliedBy(SLACK));
        assertThat(worst(outages.leaving())).as("worst").isLessThanOrEqualTo(WORST_MAX);
        assertThat(worst(outages.returning())).as("worst on return").isLessThanOrEqualTo(WORST_MAX);
    }

    private static Duration median(List<Outage> outages) {
        return outages.stream().map(Outage::net).sorted().toList().get(outages.size() / 2);
    }

    private static Duration worst(List<Outage> outages) {
        return outages.stream().map(Outage::net).sorted().toList().getLast();
    }
}

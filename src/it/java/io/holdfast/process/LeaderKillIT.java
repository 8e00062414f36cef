package io.holdfast.process;

import io.holdfast.fixture.Lane;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.OnSharedCluster;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.testing.Speed;
import io.holdfast.testing.SpeedBound;
import io.holdfast.workload.HeldLocks;
import io.holdfast.workload.LoadThrottle;
import io.holdfast.workload.LocksApi;
import io.holdfast.workload.WriteProbe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Writes resume and locks are kept when the leader is killed or shut down. Also measures the outage. */
@Tag(Lane.SIGNALS)
@OnSharedCluster
@Timeout(7_200) // long enough for a soak run; each wait has its own timeout
@Speed
class LeaderKillIT {

    private static final boolean SOAK = Boolean.getBoolean("holdfast.soak");
    private static final int KILLS = SOAK ? 100 : LoadThrottle.THOROUGH ? 9 : 1;
    private static final int ENDS = SOAK ? 50 : LoadThrottle.THOROUGH ? 5 : 1;

    /** The measured figures are in docs/internals/benchmark.md. */
    private static final SpeedBound MEDIAN = new SpeedBound("median outage", Duration.ofMillis(500));

    private static final SpeedBound LONGEST = new SpeedBound("longest outage", Duration.ofSeconds(5));
    private static final SpeedBound LONGEST_ON_RETURN =
            new SpeedBound("longest outage on return", Duration.ofSeconds(5));

    private static final int WRITES_PER_PHASE = 20;
    private static final Duration RESUME_TIMEOUT = Duration.ofSeconds(30);
    private static final int WARM_WRITES = LoadThrottle.THOROUGH ? 1_000 : 300;
    private static final Duration WARM_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration CALM = Duration.ofSeconds(2);

    private static ProcessCluster cluster;
    private static HttpApi http;
    private static LocksApi locks;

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
    void killingTheLeaderInterruptsWritesOnlyBriefly() {
        lose("kill", KILLS, cluster::kill);
    }

    @Test
    void gracefulLeaderShutdownInterruptsWritesOnlyBriefly() {
        lose("term", ENDS, cluster::stop);
    }

    private static void lose(String how, int times, Consumer<String> inject) {
        var heldLocks = new HeldLocks(cluster, locks, how + "-before");
        heldLocks.take(3);
        var leaving = new ArrayList<Duration>();
        var returning = new ArrayList<Duration>();
        try (var probe = new WriteProbe(cluster, locks, how)) {
            probe.awaitWrites(WARM_WRITES, cluster.names(), WARM_TIMEOUT);
            for (int time = 1; time <= times; time++) {
                var leader = cluster.awaitLeader();
                long struck = System.nanoTime();
                inject.accept(leader);
                cluster.awaitLeaderOtherThan(leader);
                probe.awaitWrites(WRITES_PER_PHASE, cluster.namesWithout(leader), RESUME_TIMEOUT);
                LockSupport.parkNanos(CALM.toNanos());
                long begun = System.nanoTime();
                cluster.start(leader);
                cluster.awaitReady();
                cluster.names().forEach(heldLocks::assertAllReportedBy);
                probe.awaitWrites(WRITES_PER_PHASE, cluster.names(), RESUME_TIMEOUT);
                LockSupport.parkNanos(CALM.toNanos());
                long over = System.nanoTime();

                leaving.add(probe.longestGap(struck, begun).length());
                returning.add(probe.longestGap(begun, over).length());
                System.out.printf(
                        "%s %2d of %s: %d ms; on return %d ms; failures %s%n",
                        how,
                        time,
                        leader,
                        leaving.getLast().toMillis(),
                        returning.getLast().toMillis(),
                        probe.failures(struck, over));
            }
        }
        Collections.sort(leaving);
        MEDIAN.check(leaving.get(times / 2));
        LONGEST.check(leaving.getLast());
        LONGEST_ON_RETURN.check(Collections.max(returning));
    }
}

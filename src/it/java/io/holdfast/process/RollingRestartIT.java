package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.harness.CriticalFindings;
import io.holdfast.harness.OnSharedCluster;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.ServiceGap;
import io.holdfast.harness.Stalls;
import io.holdfast.testing.Speed;
import io.holdfast.testing.SpeedBound;
import io.holdfast.workload.MixedLoad;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Restarts the nodes one at a time, as an upgrade does, with minimal impact on clients. */
@Tag(Lane.SIGNALS)
@OnSharedCluster
@Timeout(600)
@Speed
class RollingRestartIT {

    private static final int CLIENTS = 16;
    private static final int WRITES_BETWEEN = 1_000;
    private static final double FAILURES_MAX = 0.001;
    private static final Duration TRAFFIC_TIMEOUT = Duration.ofMinutes(3);
    private static final SpeedBound GAP = new SpeedBound("longest gap in a rolling restart", Duration.ofSeconds(5));

    private static ProcessCluster cluster;

    @BeforeAll
    static void open(ProcessCluster shared) {
        cluster = shared;
    }

    @Test
    void rollingRestartUnderLoadBarelyAffectsClients() {
        try (var stalls = new Stalls();
                var critical = new CriticalFindings(cluster);
                var load = new MixedLoad(cluster.names(), cluster::url, "roll-" + System.nanoTime(), CLIENTS)) {
            load.awaitWrites(WRITES_BETWEEN, TRAFFIC_TIMEOUT);
            long from = System.nanoTime();
            var leaseWaits = new AtomicInteger();
            for (var node : cluster.names()) {
                leaseWaits.addAndGet(load.leaseWaits(node));
                cluster.stop(node);
                load.awaitWrites(WRITES_BETWEEN, TRAFFIC_TIMEOUT);
                load.spare(() -> {
                    cluster.start(node);
                    cluster.awaitReady();
                });
                load.awaitWritesThroughAllNodes(WRITES_BETWEEN, TRAFFIC_TIMEOUT);
            }
            var whole = new ServiceGap(from, System.nanoTime());
            var gap = load.longestGap(from, whole.toNanos()).length();
            load.conclude();
            for (var node : cluster.names()) {
                leaseWaits.addAndGet(load.leaseWaits(node));
            }

            int failures = load.failures().values().stream().mapToInt(i -> i).sum();
            System.out.printf("roll: %s; %d failed, %s waits for leases%n", load, failures, leaseWaits);
            GAP.check(gap);
            int failuresMax = (int) (load.requests() * FAILURES_MAX);
            // A stall and the election after it can each fail a request of every client, and leases can lapse.
            assertThat(failures).isLessThanOrEqualTo(failuresMax + 2 * CLIENTS);
            Stalls.assertOrSkip(stalls.worst(whole), () -> {
                assertThat(failures).isLessThanOrEqualTo(failuresMax);
                assertThat(leaseWaits).hasValue(0);
                critical.assertNone();
            });
        }
    }
}

package io.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.Fault;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.linearizability.HoldMode;
import io.holdfast.linearizability.Verdict;
import io.holdfast.testing.Eventually;
import io.holdfast.workload.LockAnswer.Granted;
import io.holdfast.workload.LocksApi.AcquireRequest;
import java.time.Duration;

/**
 * Uses locks in all modes during a fault. Checks that the history is linearizable, that holders never conflict, and
 * that all nodes agree afterwards. {@code -Dseed=...} repeats the clients' random choices, and {@code
 * -Dholdfast.soak=true} runs longer.
 */
public final class LockWorkload implements Workload {

    private static final boolean SOAK = Boolean.getBoolean("holdfast.soak");
    private static final int CLIENTS = 12;
    private static final int LOCKS_MIN = 64;
    private static final int OPERATIONS_PER_LOCK = 80;
    private static final int OPERATIONS_MIN = SOAK ? 50_000 : 1_200;
    private static final Duration TRAFFIC_TIMEOUT = SOAK ? Duration.ofMinutes(15) : Duration.ofMinutes(3);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(20);
    private static final int INJECTIONS = SOAK ? 5 : 1;

    private final ProcessCluster cluster;
    private final int operations;

    public LockWorkload(ProcessCluster cluster) {
        this(cluster, OPERATIONS_MIN);
    }

    public LockWorkload(ProcessCluster cluster, int operations) {
        this.operations = operations;
        this.cluster = cluster;
    }

    @Override
    public void under(FaultCycle cycle) {
        var fault = cycle.fault();
        long seed = Long.getLong("seed", System.nanoTime());
        long begun = System.nanoTime();
        System.out.printf("%s: seed %d%n", fault.name(), seed);
        int locks = Math.max(LOCKS_MIN, operations / OPERATIONS_PER_LOCK);
        try (var contention =
                new LockContention(cluster, new LockContention.Plan(fault.name() + "-" + seed, CLIENTS, locks, seed))) {
            contention.start();
            for (int inject = 1; inject <= INJECTIONS; inject++) {
                contention.undergo(cycle, Math.ceilDiv(operations, INJECTIONS), TRAFFIC_TIMEOUT);
            }
            contention.stop();
            everyNodeServes(fault.name() + "-" + seed);
            contention.readEverythingFromEveryNode();
            report(fault, contention, begun);
            judge(fault, contention);
        }
    }

    private void everyNodeServes(String run) {
        try (var http = new HttpApi(cluster::url, Duration.ofSeconds(5))) {
            var locks = new LocksApi(http);
            for (var node : cluster.names()) {
                var request = new AcquireRequest(
                        run + "-after-" + node, null, "survivor", HoldMode.X, Duration.ZERO, Duration.ofSeconds(30));
                Eventually.until(
                        RECOVERY_TIMEOUT,
                        node + " to serve again",
                        () -> locks.acquire(node, request, run + "-" + node),
                        answer -> answer instanceof Granted);
            }
        }
    }

    private static void report(Fault fault, LockContention contention, long begunNanos) {
        System.out.printf(
                "%s: %d operations completed, %d unknown, %d fenced writes, %d refused, %.1f s%n",
                fault.name(),
                contention.completed(),
                contention.unknown(),
                contention.resource().writes(),
                contention.resource().refusals().size(),
                (System.nanoTime() - begunNanos) / 1e9);
    }

    private void judge(Fault fault, LockContention contention) {
        var verdict = contention.verdict();
        HistoryFiles.of(cluster, "locks", fault).write(contention.operations(), verdict);
        assertThat(verdict).isInstanceOf(Verdict.Linearizable.class);
        assertThat(contention.unexpectedResponses()).isEmpty();
        assertThat(contention.resource().overlaps()).isEmpty();
        assertThat(contention.resource().refusals()).isEmpty();
        assertThat(contention.completed()).isGreaterThanOrEqualTo(operations);
    }
}

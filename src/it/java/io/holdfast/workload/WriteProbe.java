package io.holdfast.workload;

import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RetryingClient;
import io.holdfast.harness.ServiceGap;
import io.holdfast.linearizability.HoldMode;
import io.holdfast.workload.LockAnswer.Granted;
import io.holdfast.workload.LockAnswer.Released;
import io.holdfast.workload.LocksApi.AcquireRequest;
import io.holdfast.workload.LocksApi.ReleaseRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes continuously through all nodes, and records the time of each success. One client per node acquires and
 * releases its own lock, follows redirects, and continues after failures.
 */
public final class WriteProbe implements AutoCloseable {

    private static final Duration REST = Duration.ofMillis(20);
    private static final Duration TTL = Duration.ofMinutes(30);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private final LocksApi locks;
    private final Collection<Long> successes = new ConcurrentLinkedQueue<>();
    private final Map<Long, String> failures = new ConcurrentSkipListMap<>();
    private final List<Thread> threads = new ArrayList<>();
    private final LoadPhases phases = new LoadPhases(() -> {});
    private volatile boolean stopping;

    public WriteProbe(ProcessCluster cluster, LocksApi locks, String name) {
        this.locks = locks;
        for (var node : cluster.names()) {
            var client = name + "-" + node;
            var session = RetryingClient.openSession(locks, cluster.names(), client, TTL);
            threads.add(Thread.ofVirtual().name(client).start(() -> beat(node, client, session)));
        }
    }

    private void beat(String node, String client, String session) {
        for (long turn = 0; !stopping; turn++) {
            var phase = phases.current();
            var acquire = new AcquireRequest(client, session, client, HoldMode.X, Duration.ZERO, TTL);
            var answer = locks.acquire(node, acquire, client + "-take-" + turn);
            note(phase, node, answer);
            if (answer instanceof Granted granted) {
                var release = new ReleaseRequest(client, session, client, granted.token(), true);
                note(phase, node, locks.release(node, release, client + "-give-" + turn));
            }
            LockSupport.parkNanos(REST.toNanos());
        }
    }

    private void note(LoadPhases.Phase phase, String node, LockAnswer answer) {
        switch (answer) {
            case Granted _, Released _ -> {
                successes.add(System.nanoTime());
                phase.countOperation();
                phase.countSuccess(node);
            }
            // An earlier release took effect, but its response was lost.
            case LockAnswer.Lost _ -> {}
            default ->
                failures.put(System.nanoTime(), node + ": " + answer.getClass().getSimpleName());
        }
    }

    /** Waits for this many new writes, including some through each of these nodes. */
    public void awaitWrites(int count, List<String> nodes, Duration limit) {
        phases.await(count, nodes, limit);
    }

    public ServiceGap longestGap(long fromNanos, long toNanos) {
        return ServiceGap.longest(fromNanos, toNanos, successes);
    }

    /** Failure counts by node and cause. */
    public Map<String, Integer> failures(long fromNanos, long toNanos) {
        Map<String, Integer> counts = new TreeMap<>();
        failures.forEach((nanos, failure) -> {
            if (nanos >= fromNanos && nanos < toNanos) {
                counts.merge(failure, 1, Integer::sum);
            }
        });
        return counts;
    }

    @Override
    public void close() {
        stopping = true;
        try {
            for (var thread : threads) {
                thread.join(STOP_TIMEOUT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

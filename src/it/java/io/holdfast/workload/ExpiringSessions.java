package io.holdfast.workload;

import io.holdfast.harness.ProcessCluster;
import io.holdfast.linearizability.HoldMode;
import io.holdfast.workload.LockAnswer.Granted;
import io.holdfast.workload.LocksApi.AcquireRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/** Clients that acquire a lock and then disappear, so that their sessions expire. */
public final class ExpiringSessions implements AutoCloseable {

    private static final int CLIENTS = 4;
    private static final Duration TTL = Duration.ofSeconds(2);
    private static final Duration REST = Duration.ofMillis(5);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    /** The start time and latency of one acquire. */
    private record Acquired(long atNanos, long nanos) {}

    private final Queue<Acquired> acquired = new ConcurrentLinkedQueue<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopping;

    public ExpiringSessions(ProcessCluster cluster, LocksApi locks, String name) {
        var nodes = cluster.names();
        for (int client = 0; client < CLIENTS; client++) {
            var node = nodes.get(client % nodes.size());
            var owner = name + "-" + client;
            threads.add(Thread.ofVirtual().start(() -> {
                for (long turn = 0; !stopping; turn++) {
                    var lock = owner + "-" + turn;
                    long begun = System.nanoTime();
                    var request = new AcquireRequest(lock, null, owner, HoldMode.X, Duration.ZERO, TTL);
                    if (locks.acquire(node, request, lock) instanceof Granted) {
                        acquired.add(new Acquired(begun, System.nanoTime() - begun));
                    }
                    LockSupport.parkNanos(REST.toNanos());
                }
            }));
        }
    }

    public int count() {
        return acquired.size();
    }

    /** The 99th percentile latency of the acquires that began in this interval. */
    public Duration p99(long fromNanos, long toNanos) {
        var times = acquired.stream()
                .filter(one -> one.atNanos() >= fromNanos && one.atNanos() < toNanos)
                .mapToLong(Acquired::nanos)
                .sorted()
                .toArray();
        return Duration.ofNanos(times.length == 0 ? Long.MAX_VALUE : times[times.length * 99 / 100]);
    }

    @Override
    public void close() {
        stop();
    }

    /** Returns when all clients have stopped. */
    public void stop() {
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

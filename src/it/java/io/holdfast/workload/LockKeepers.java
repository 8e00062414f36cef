package io.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.ProcessCluster;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Clients that keep acquiring new locks during a fault, and never release them. */
public final class LockKeepers implements AutoCloseable {

    private static final int CLIENTS = 4;
    private static final Duration REST = Duration.ofMillis(20);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final ProcessCluster cluster;
    private final List<HeldLocks> held = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicInteger taken = new AtomicInteger();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean stopping;

    /** Starts the clients immediately. */
    public LockKeepers(ProcessCluster cluster, LocksApi locks, String name) {
        this.cluster = cluster;
        for (int client = 0; client < CLIENTS; client++) {
            held.add(new HeldLocks(cluster, locks, name + "-keeper-" + client));
        }
        held.forEach(locksOfOne -> threads.add(Thread.ofVirtual().start(() -> take(locksOfOne))));
    }

    private void take(HeldLocks locks) {
        try {
            while (!stopping) {
                locks.take(1);
                taken.incrementAndGet();
                LockSupport.parkNanos(REST.toNanos());
            }
        } catch (RuntimeException | AssertionError e) {
            failures.add(e);
        }
    }

    public void awaitLocks(int count) {
        Eventually.until(TIMEOUT, count + " locks", taken::get, held -> held >= count || !failures.isEmpty());
        assertThat(failures).isEmpty();
    }

    /** Stops the clients from acquiring more locks. */
    public void stop() {
        stopping = true;
    }

    /** After all clients have stopped, every node must report every granted lock. */
    public void conclude() {
        close();
        assertThat(failures).isEmpty();
        cluster.names().forEach(node -> held.forEach(locks -> locks.assertAllReportedBy(node)));
    }

    @Override
    public void close() {
        stop();
        try {
            for (var thread : threads) {
                if (!thread.join(TIMEOUT)) {
                    throw new AssertionError("a client that takes locks did not stop");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while stopping the clients", e);
        }
    }
}

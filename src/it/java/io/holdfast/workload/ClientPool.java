package io.holdfast.workload;

import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/** Several clients that repeat the same action during a fault. */
final class ClientPool implements AutoCloseable {

    /** Longer than an election. A request that hangs on an unresponsive node is then retried on another. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(90);

    private final HttpApi http;
    private final List<SessionClient> clients = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger rounds = new AtomicInteger();
    private final LoadPhases phases = new LoadPhases(this::rethrow);
    private final LoadThrottle throttle = new LoadThrottle();
    private volatile boolean stopping;

    ClientPool(ProcessCluster cluster, String name, int clients) {
        this.http = new HttpApi(cluster::url, REQUEST_TIMEOUT);
        for (int number = 1; number <= clients; number++) {
            this.clients.add(new SessionClient(http, cluster.names(), name + "-" + number, number, phases));
        }
    }

    HttpApi http() {
        return http;
    }

    List<SessionClient> clients() {
        return clients;
    }

    /** The total number of rounds that the clients have completed. */
    int rounds() {
        return rounds.get();
    }

    void start(long seed, BiConsumer<SessionClient, SplittableRandom> round) {
        var random = new SplittableRandom(seed);
        for (var client : clients) {
            var own = random.split();
            repeat(client.name(), () -> {
                var phase = phases.current();
                round.accept(client, own);
                phase.countOperation();
                rounds.incrementAndGet();
            });
        }
    }

    /** The phases to which an action passed to {@link #repeat} reports its operations. */
    LoadPhases phases() {
        return phases;
    }

    /** Repeats the action until the pool is stopped. */
    void repeat(String name, Runnable action) {
        threads.add(Thread.ofVirtual().name(name).start(() -> {
            try {
                while (!stopping) {
                    action.run();
                    throttle.rest(threads.size(), LoadThrottle.WORKLOADS);
                }
            } catch (RuntimeException | AssertionError e) {
                failures.add(e);
            }
        }));
    }

    /** Takes the clients through the fault, and returns when all have finished. */
    void live(ProcessCluster cluster, FaultCycle cycle, int roundsMin, Duration limit) {
        cycle.run(cluster, phases, throttle, roundsMin, limit);
        stop();
        clients.forEach(SessionClient::leave);
    }

    private void stop() {
        stopping = true;
        try {
            for (var thread : threads) {
                if (!thread.join(STOP_TIMEOUT)) {
                    throw new AssertionError(thread.getName() + " did not stop");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while stopping the clients", e);
        }
        rethrow();
    }

    private void rethrow() {
        if (!failures.isEmpty()) {
            throw new AssertionError("a client failed", failures.peek());
        }
    }

    @Override
    public void close() {
        stopping = true;
        http.close();
    }
}

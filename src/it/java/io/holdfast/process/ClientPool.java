package io.holdfast.process;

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
    private final LoadThrottle throttle = new LoadThrottle();
    private volatile boolean stopping;

    ClientPool(ProcessCluster cluster, String name, int clients) {
        this.http = new HttpApi(cluster::url, REQUEST_TIMEOUT);
        for (int number = 1; number <= clients; number++) {
            this.clients.add(new SessionClient(http, cluster.names(), name + "-" + number, number));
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
                round.accept(client, own);
                countRound();
            });
        }
    }

    /** Counts a round completed outside this pool. */
    void countRound() {
        rounds.incrementAndGet();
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

    /**
     * Injects the fault after a third of the rounds, heals it after two thirds, and returns when all clients have
     * finished.
     */
    void live(ProcessCluster cluster, Fault fault, int roundsMin, Duration limit) {
        awaitRounds(roundsMin / 3, limit);
        var node = fault.inject().get();
        awaitRounds(roundsMin * 2 / 3, limit);
        fault.heal().accept(node);
        throttle.during(cluster::awaitReady);
        awaitRounds(roundsMin, limit);
        stop();
        clients.forEach(SessionClient::leave);
    }

    private void awaitRounds(int wanted, Duration limit) {
        Await.until(limit, wanted + " rounds", this::rounds, done -> done >= wanted || !failures.isEmpty());
        rethrow();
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
            throw new AssertionError("a visitor failed", failures.peek());
        }
    }

    @Override
    public void close() {
        stopping = true;
        http.close();
    }
}

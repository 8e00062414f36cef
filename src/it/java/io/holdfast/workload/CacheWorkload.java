package io.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.harness.Reply.Unavailable;
import io.holdfast.harness.Reply.Unknown;
import io.holdfast.linearizability.EntrySpecification;
import io.holdfast.linearizability.EntrySpecification.Input;
import io.holdfast.linearizability.EntrySpecification.Output;
import io.holdfast.linearizability.EntrySpecification.Read;
import io.holdfast.linearizability.EntrySpecification.Value;
import io.holdfast.linearizability.EntrySpecification.Write;
import io.holdfast.linearizability.EntrySpecification.Written;
import io.holdfast.linearizability.History;
import io.holdfast.linearizability.LinearizabilityChecker;
import io.holdfast.linearizability.Verdict;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes and reads entries concurrently on all nodes during a fault, mostly with local hits, and checks that no read
 * is stale.
 */
public final class CacheWorkload implements Workload {

    private static final boolean SOAK = Boolean.getBoolean("holdfast.soak");
    private static final int OPERATIONS_MIN = SOAK ? 100_000 : 1_200;
    private static final int CLIENTS_PER_NODE = 4;
    private static final int KEYS = 60;
    private static final int WRITES_PERCENT = 15;
    private static final Duration TRAFFIC_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofMillis(30);

    private final ProcessCluster cluster;

    private final int operations;
    private final History<Input, Output> history = new History<>();
    private final Queue<String> unexpectedResponses = new ConcurrentLinkedQueue<>();
    private String path;

    public CacheWorkload(ProcessCluster cluster) {
        this(cluster, OPERATIONS_MIN);
    }

    public CacheWorkload(ProcessCluster cluster, int operations) {
        this.operations = operations;
        this.cluster = cluster;
    }

    @Override
    public void under(FaultCycle cycle) {
        var fault = cycle.fault();
        long seed = Long.getLong("seed", System.nanoTime());
        long begun = System.nanoTime();
        var run = "%s-%d".formatted(fault.name(), seed);
        path = "/api/v1/caches/" + run;
        try (var pool = new ClientPool(cluster, run, 0)) {
            Eventually.until(
                    TIMEOUT,
                    path + " to exist",
                    () -> pool.http().put(cluster.names().getFirst(), path, Map.of(), run),
                    reply -> reply instanceof Answered answered && answered.status() / 100 == 2);
            var random = new SplittableRandom(seed);
            int number = 0;
            for (var node : cluster.names()) {
                for (int i = 0; i < CLIENTS_PER_NODE; i++) {
                    var client = new Client(pool, node, number++, random.split());
                    pool.repeat(run + "-" + number, client::turn);
                }
            }
            pool.live(cluster, cycle, operations, TRAFFIC_TIMEOUT);
            var last = new Client(pool, cluster.names().getFirst(), number, random.split());
            cluster.names().forEach(last::readEverything);
        }
        var verdict = new LinearizabilityChecker<>(new EntrySpecification()).check(history.operations());
        System.out.printf(
                "cache %s: seed %d, %d operations completed, %d unknown, %.1f s%n",
                fault.name(), seed, history.completed(), history.unknown(), (System.nanoTime() - begun) / 1e9);
        HistoryFiles.of(cluster, "cache", fault).write(history.operations(), verdict);
        assertThat(verdict).isInstanceOf(Verdict.Linearizable.class);
        assertThat(unexpectedResponses).isEmpty();
        assertThat(history.completed()).isGreaterThanOrEqualTo(operations);
    }

    /** A client that never fails over, so that it observes one node's local copies throughout the fault. */
    private final class Client {

        private final ClientPool pool;
        private final String node;
        private final int number;
        private final SplittableRandom random;
        private long writes;

        private Client(ClientPool pool, String node, int number, SplittableRandom random) {
            this.pool = pool;
            this.node = node;
            this.number = number;
            this.random = random;
        }

        private void turn() {
            var key = "k" + random.nextInt(KEYS);
            var phase = pool.phases().current();
            boolean done = random.nextInt(100) < WRITES_PERCENT ? write(key) : read(node, key);
            if (done) {
                phase.countOperation();
                phase.countSuccess(node);
            } else {
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }

        private boolean write(String key) {
            long value = (number + 1) * 1_000_000L + ++writes;
            var invocation = history.invoke(number, new Write(key, value));
            var reply = pool.http().put(node, entry(key), Map.of("v", value), path + "-" + value);
            switch (reply) {
                case Answered answered
                when answered.status() / 100 == 2 -> {
                    invocation.completed(new Written());
                    return true;
                }
                case Answered answered -> unexpectedResponses.add("wrote: " + answered);
                case Unavailable _ -> invocation.withdrawn();
                case Unknown _ -> {}
            }
            return false;
        }

        private boolean read(String from, String key) {
            var invocation = history.invoke(number, new Read(key));
            switch (pool.http().get(from, entry(key))) {
                case Answered answered
                when answered.status() == 200 -> {
                    invocation.completed(new Value(answered.body().path("v").asLong()));
                    return true;
                }
                case Answered answered
                when answered.status() == 404 -> {
                    invocation.completed(new Value(0));
                    return true;
                }
                case Answered answered -> unexpectedResponses.add("read: " + answered);
                case Unavailable _, Unknown _ -> invocation.withdrawn();
            }
            return false;
        }

        private void readEverything(String from) {
            for (int i = 0; i < KEYS; i++) {
                var key = "k" + i;
                Eventually.until(TIMEOUT, from + " to show " + key, () -> read(from, key), done -> done);
            }
        }

        private String entry(String key) {
            return path + "/entries/" + key;
        }
    }
}

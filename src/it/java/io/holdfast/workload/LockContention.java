package io.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RetryingClient;
import io.holdfast.linearizability.FencedResource;
import io.holdfast.linearizability.History;
import io.holdfast.linearizability.LinearizabilityChecker;
import io.holdfast.linearizability.LockInput;
import io.holdfast.linearizability.LockOutput;
import io.holdfast.linearizability.LockSpecification;
import io.holdfast.linearizability.Operation;
import io.holdfast.linearizability.Verdict;
import io.holdfast.testing.Eventually;
import io.holdfast.workload.LockAnswer.Seen;
import io.holdfast.workload.LockContender.SharedState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/** Runs clients that contend for the same locks during a fault, and collects their results. */
final class LockContention implements AutoCloseable {

    /** Longer than an election. A request that hangs on an unresponsive node is then retried on another. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration SESSION_TTL = Duration.ofMinutes(30);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(90);

    private final ProcessCluster cluster;
    private final Plan plan;
    private final HttpApi http;
    private final SharedState sharedState;
    private final List<Thread> threads = new ArrayList<>();
    private final LoadThrottle throttle = new LoadThrottle();

    record Plan(String name, int clients, int locks, long seed) {}

    LockContention(ProcessCluster cluster, Plan plan) {
        this.cluster = cluster;
        this.plan = plan;
        this.http = new HttpApi(cluster::url, REQUEST_TIMEOUT);
        this.sharedState = new SharedState(
                new LocksApi(http),
                cluster.names(),
                IntStream.range(0, plan.locks())
                        .mapToObj(i -> plan.name() + "-" + i)
                        .toList(),
                new History<>(),
                new FencedResource(),
                new ConcurrentLinkedQueue<>(),
                new LoadPhases(() -> assertThat(unexpectedResponses()).isEmpty()),
                this::rest,
                new AtomicBoolean());
    }

    void start() {
        var random = new SplittableRandom(plan.seed());
        for (int number = 1; number <= plan.clients(); number++) {
            var contender = new LockContender(sharedState, number, session(number), random.split());
            threads.add(Thread.ofVirtual().name("contender-" + number).start(contender));
        }
    }

    private void rest() {
        throttle.rest(plan.clients(), LoadThrottle.WORKLOADS);
    }

    /** Takes the clients through the fault. */
    void undergo(FaultCycle cycle, int operations, Duration limit) {
        cycle.run(cluster, sharedState.phases(), throttle, operations, limit);
    }

    private String session(int number) {
        return RetryingClient.openSession(
                sharedState.locks(), sharedState.nodes(), plan.name() + "-" + number, SESSION_TTL);
    }

    long completed() {
        return sharedState.history().completed();
    }

    long unknown() {
        return sharedState.history().unknown();
    }

    FencedResource resource() {
        return sharedState.resource();
    }

    /** The unexpected responses. */
    List<String> unexpectedResponses() {
        return List.copyOf(sharedState.unexpectedResponses());
    }

    /** Returns when all clients have stopped. */
    void stop() {
        sharedState.stopping().set(true);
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
    }

    /** Ends the history with a read of every lock on every node. */
    void readEverythingFromEveryNode() {
        int reader = plan.clients();
        for (var node : cluster.names()) {
            reader++;
            for (var lock : sharedState.names()) {
                var invocation = sharedState.history().invoke(reader, new LockInput.Inspect(lock));
                var answer = Eventually.until(
                        READ_TIMEOUT,
                        node + " to report " + lock,
                        () -> sharedState.locks().inspect(node, lock),
                        told -> told instanceof Seen);
                invocation.completed(((Seen) answer).seen());
            }
        }
    }

    Verdict verdict() {
        return new LinearizabilityChecker<>(LockSpecification.withWaiting()).check(operations());
    }

    List<Operation<LockInput, LockOutput>> operations() {
        return sharedState.history().operations();
    }

    @Override
    public void close() {
        sharedState.stopping().set(true);
        http.close();
    }
}

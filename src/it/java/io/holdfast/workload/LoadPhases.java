package io.holdfast.workload;

import io.holdfast.harness.Reply;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Divides a continuous load into phases, none of which can be empty. A client takes the {@link #current} phase before
 * an operation and reports to it afterwards, so an operation counts only for the phase in which it began.
 */
public final class LoadPhases {

    /** Each node that a phase requires must serve this many requests, and at least a tenth of its operation count. */
    static final int SUCCESSES_MIN = 10;

    private final Runnable checkClients;
    private volatile Phase current = new Phase(List.of());

    /** @param checkClients throws if a client has failed, which ends the wait for a phase */
    public LoadPhases(Runnable checkClients) {
        this.checkClients = checkClients;
    }

    public Phase current() {
        return current;
    }

    /** Begins a phase, and waits for this many operations and for successful requests through each of these nodes. */
    public void await(int operations, List<String> nodes, Duration limit) {
        await(operations, nodes, 0, limit);
    }

    /** Begins a phase, and waits for this many operations and for successful requests through any nodes. */
    void awaitService(int operations, Duration limit) {
        await(operations, List.of(), SUCCESSES_MIN, limit);
    }

    private void await(int operations, List<String> nodes, int totalSuccesses, Duration limit) {
        if (operations < 1) {
            throw new IllegalArgumentException("a phase must have at least one operation");
        }
        int successes = Math.max(SUCCESSES_MIN, operations / 10);
        var goal = operations + " operations" + (nodes.isEmpty() ? "" : " and " + successes + " successes at " + nodes);
        var phase = new Phase(nodes);
        current = phase;
        try {
            Eventually.until(limit, goal, phase::toString, _ -> {
                checkClients.run();
                return phase.hasReached(operations, successes) && phase.totalSuccesses() >= totalSuccesses;
            });
        } finally {
            current = new Phase(List.of());
        }
    }

    /** The counts of one phase. An operation may consist of several requests. */
    public static final class Phase {

        private final List<String> required;
        private final AtomicInteger operations = new AtomicInteger();
        private final Map<String, Integer> successes = new ConcurrentSkipListMap<>();

        private Phase(List<String> required) {
            this.required = List.copyOf(required);
        }

        public boolean requires(String node) {
            return required.contains(node);
        }

        public void countOperation() {
            operations.incrementAndGet();
        }

        /** Counts a successful request that was sent to this node, which may have redirected it. */
        void countSuccess(String node) {
            successes.merge(node, 1, Integer::sum);
        }

        /** Counts the reply if it is a success, and returns it. */
        public Reply observe(String node, Reply reply) {
            if (reply instanceof Answered answered && answered.status() / 100 == 2) {
                countSuccess(node);
            }
            return reply;
        }

        /** Counts the answer if it is a success, and returns it. */
        LockAnswer observe(String node, LockAnswer answer) {
            switch (answer) {
                case LockAnswer.Granted _, LockAnswer.Released _, LockAnswer.Seen _ -> countSuccess(node);
                default -> {}
            }
            return answer;
        }

        private int totalSuccesses() {
            return successes.values().stream().mapToInt(Integer::intValue).sum();
        }

        private boolean hasReached(int operationsMin, int successesMin) {
            return operations.get() >= operationsMin
                    && required.stream().allMatch(node -> successes.getOrDefault(node, 0) >= successesMin);
        }

        @Override
        public String toString() {
            return operations + " operations, successes " + successes;
        }
    }
}

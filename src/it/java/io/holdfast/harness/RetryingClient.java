package io.holdfast.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.Reply.Answered;
import io.holdfast.testing.Eventually;
import io.holdfast.workload.LoadPhases;
import io.holdfast.workload.LockAnswer;
import io.holdfast.workload.LocksApi;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/**
 * Retries requests until they get a definite response. An instance retries at the given node, and asserts that the
 * request succeeded. {@link Failover} and the static methods try several nodes in turn.
 */
public final class RetryingClient implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofMillis(30);
    private static final Duration LOCK_PAUSE = Duration.ofMillis(50);

    private final HttpApi http;

    public RetryingClient(ProcessCluster cluster) {
        this.http = new HttpApi(cluster::url, Duration.ofSeconds(20));
    }

    /** The underlying client, which does not retry. */
    public HttpApi once() {
        return http;
    }

    public JsonNode get(String node, String path) {
        return success(node, path, _ -> http.get(node, "/api/v1" + path));
    }

    public JsonNode put(String node, String path, Map<String, ?> body) {
        var key = UUID.randomUUID().toString();
        return success(node, path, _ -> http.put(node, "/api/v1" + path, body, key));
    }

    public JsonNode post(String node, String path, Map<String, ?> body) {
        var key = UUID.randomUUID().toString();
        return success(node, path, _ -> http.post(node, "/api/v1" + path, body, key));
    }

    public JsonNode delete(String node, String path) {
        var key = UUID.randomUUID().toString();
        return success(node, path, _ -> http.delete(node, "/api/v1" + path, key));
    }

    /** The verification verdicts for all replicas, as reported by this node. */
    List<String> verdicts(String node) {
        return get(node, "/cluster")
                .path("groups")
                .valueStream()
                .flatMap(group -> group.path("replicas").valueStream())
                .map(replica -> replica.path("verdict").asString())
                .toList();
    }

    /** Waits until this node reports that all replicas match. */
    public void awaitMatching(String node) {
        Eventually.until(
                TIMEOUT,
                "all replicas to match",
                () -> verdicts(node),
                all -> Set.copyOf(all).equals(Set.of("MATCHING")));
    }

    private static JsonNode success(String node, String path, Function<String, Reply> attempt) {
        var answered = new Failover(List.of(node), 0).require(TIMEOUT, path, attempt);
        assertThat(answered.status()).as("%s: %s", path, answered).isBetween(200, 299);
        return answered.body();
    }

    @Override
    public void close() {
        http.close();
    }

    /** Opens a session and returns its id. Unlike the other methods, this one also retries after a rejection. */
    public static String openSession(LocksApi locks, List<String> nodes, String name, Duration ttl) {
        var key = name.substring(0, Math.min(name.length(), 60)) + "-" + System.nanoTime();
        var turn = new AtomicInteger();
        var reply = Eventually.until(
                TIMEOUT,
                "a session for " + name,
                () -> locks.open(nodes.get(turn.getAndIncrement() % nodes.size()), name, ttl, key),
                answer -> answer instanceof Answered answered && answered.status() == 201);
        return ((Answered) reply).body().path("session").asString();
    }

    /**
     * Returns the first definite response to a lock request. On timeout, the result is unknown if any attempt may have
     * taken effect, and otherwise unavailable.
     */
    public static LockAnswer decided(List<String> nodes, Duration limit, Function<String, LockAnswer> attempt) {
        return decided(nodes, limit, true, attempt);
    }

    /** Retries like {@code decided}, unless the request certainly had no effect. */
    public static LockAnswer decidedIfBegun(List<String> nodes, Duration limit, Function<String, LockAnswer> attempt) {
        return decided(nodes, limit, false, attempt);
    }

    private static LockAnswer decided(
            List<String> nodes, Duration limit, boolean untilBegun, Function<String, LockAnswer> attempt) {
        var doubt = new AtomicReference<LockAnswer>();
        Predicate<LockAnswer> isFinal = answer -> switch (answer) {
            case LockAnswer.Unknown _, LockAnswer.Waiting _ -> false;
            case LockAnswer.Unavailable _ -> !untilBegun && doubt.get() == null;
            default -> true;
        };
        var last = retry(limit, LOCK_PAUSE, isFinal, turn -> {
            var answer = attempt.apply(nodes.get(turn % nodes.size()));
            if (answer instanceof LockAnswer.Unknown || answer instanceof LockAnswer.Waiting) {
                doubt.set(answer);
            }
            return answer;
        });
        return isFinal.test(last) || doubt.get() == null
                ? last
                : new LockAnswer.Unknown("undecided after " + limit + ": " + doubt.get());
    }

    /** Returns the first final result, or the last result after the timeout or an interrupt. */
    private static <T> T retry(Duration limit, Duration pause, Predicate<T> isFinal, IntFunction<T> attempt) {
        long deadline = System.nanoTime() + limit.toNanos();
        for (int turn = 0; ; turn++) {
            var result = attempt.apply(turn);
            if (isFinal.test(result)
                    || System.nanoTime() - deadline > 0
                    || Thread.currentThread().isInterrupted()) {
                return result;
            }
            LockSupport.parkNanos(pause.toNanos());
        }
    }

    /** Stays with one node while it responds, and otherwise fails over to the next. Not thread-safe. */
    public static final class Failover {

        private static final int ACCEPTED = 202;

        private final Supplier<List<String>> nodes;
        private final int home;
        private final LoadPhases phases;
        private int position;

        /** @param number selects the first node to use */
        public Failover(List<String> nodes, int number) {
            this(() -> nodes, number, new LoadPhases(() -> {}));
        }

        /** Reports its successes to the current phase, and returns to its first node if the phase requires that node. */
        public Failover(Supplier<List<String>> nodes, int number, LoadPhases phases) {
            this.nodes = nodes;
            this.home = -number;
            this.position = home;
            this.phases = phases;
        }

        private String nodeAt(int index) {
            var available = List.copyOf(nodes.get());
            return available.get(Math.floorMod(index, available.size()));
        }

        private LoadPhases.Phase enterPhase() {
            var phase = phases.current();
            if (phase.requires(nodeAt(home))) {
                position = home;
            }
            return phase;
        }

        /** Returns the response, which may be a ticket. On timeout, fails with the last reply. */
        public Answered require(Duration limit, String request, Function<String, Reply> attempt) {
            var reply = send(enterPhase(), limit, attempt);
            if (reply instanceof Answered answered) {
                return answered;
            }
            throw new AssertionError("no response to %s within %s: %s".formatted(request, limit, reply));
        }

        /** Returns the response, which may be a ticket; empty on timeout. */
        public Optional<Answered> answered(Duration limit, Function<String, Reply> attempt) {
            return send(enterPhase(), limit, attempt) instanceof Answered answered
                    ? Optional.of(answered)
                    : Optional.empty();
        }

        /**
         * Returns the final response; empty if the outcome is still unknown at the timeout. Polls a ticket for as long as
         * some node reports it as waiting.
         */
        public Optional<Answered> decided(Duration limit, Function<String, Reply> attempt) {
            var phase = enterPhase();
            while (send(phase, limit, attempt) instanceof Answered answered) {
                if (answered.status() != ACCEPTED) {
                    return Optional.of(answered);
                }
            }
            return Optional.empty();
        }

        private Reply send(LoadPhases.Phase phase, Duration limit, Function<String, Reply> attempt) {
            return retry(limit, PAUSE, Answered.class::isInstance, _ -> {
                var node = nodeAt(position);
                var reply = phase.observe(node, attempt.apply(node));
                if (!(reply instanceof Answered)) {
                    position++;
                }
                return reply;
            });
        }
    }
}

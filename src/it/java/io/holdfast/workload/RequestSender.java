package io.holdfast.workload;

import io.holdfast.harness.Reply;
import io.holdfast.harness.Reply.Answered;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;

/** A client that stays with one node while it responds, and otherwise fails over to the next. Not thread-safe. */
public final class RequestSender {

    private static final Duration PAUSE = Duration.ofMillis(30);
    private static final int ACCEPTED = 202;

    private final Supplier<List<String>> nodes;
    private final int home;
    private final LoadPhases phases;
    private int position;

    /** @param number selects the first node to use */
    public RequestSender(List<String> nodes, int number) {
        this(() -> nodes, number, new LoadPhases(() -> {}));
    }

    /** Reports its successes to the current phase, and returns to its first node if the phase requires that node. */
    public RequestSender(Supplier<List<String>> nodes, int number, LoadPhases phases) {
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
    Optional<Answered> answered(Duration limit, Function<String, Reply> attempt) {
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
        long deadline = System.nanoTime() + limit.toNanos();
        while (true) {
            var node = nodeAt(position);
            var reply = phase.observe(node, attempt.apply(node));
            if (reply instanceof Answered) {
                return reply;
            }
            position++;
            if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
                return reply;
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }
}

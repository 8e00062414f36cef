package io.holdfast.workload;

import io.holdfast.harness.Reply;
import io.holdfast.harness.Reply.Answered;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** A client that stays with one node while it responds, and otherwise fails over to the next. Not thread-safe. */
public final class RequestSender {

    private static final Duration PAUSE = Duration.ofMillis(30);
    private static final int ACCEPTED = 202;

    private final List<String> nodes;
    private final String home;
    private final LoadPhases phases;

    /** @param number the index of the first node to use */
    public RequestSender(List<String> nodes, int number) {
        this(nodes, number, new LoadPhases(() -> {}));
    }

    /** Reports its successes to the current phase, and returns to its first node if the phase requires that node. */
    public RequestSender(List<String> nodes, int number, LoadPhases phases) {
        this.nodes = new ArrayList<>(nodes);
        Collections.rotate(this.nodes, number);
        this.home = this.nodes.getFirst();
        this.phases = phases;
    }

    private LoadPhases.Phase enterPhase() {
        var phase = phases.current();
        if (phase.requires(home)) {
            Collections.rotate(nodes, -nodes.indexOf(home));
        }
        return phase;
    }

    /** Returns the response, which may be a ticket; empty on timeout. */
    Optional<Answered> answered(Duration limit, Function<String, Reply> attempt) {
        var phase = enterPhase();
        long askedNanos = System.nanoTime();
        while (System.nanoTime() - askedNanos < limit.toNanos()) {
            if (phase.observe(nodes.getFirst(), attempt.apply(nodes.getFirst())) instanceof Answered answered) {
                return Optional.of(answered);
            }
            Collections.rotate(nodes, -1);
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        return Optional.empty();
    }

    /**
     * Returns the final response; empty if the outcome is still unknown at the timeout. Polls a ticket for as long as
     * some node reports it as waiting.
     */
    public Optional<Answered> decided(Duration limit, Function<String, Reply> attempt) {
        var phase = enterPhase();
        long heardNanos = System.nanoTime();
        while (System.nanoTime() - heardNanos < limit.toNanos()) {
            var reply = phase.observe(nodes.getFirst(), attempt.apply(nodes.getFirst()));
            if (reply instanceof Answered answered) {
                if (answered.status() != ACCEPTED) {
                    return Optional.of(answered);
                }
                heardNanos = System.nanoTime();
            } else {
                Collections.rotate(nodes, -1);
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
        return Optional.empty();
    }
}

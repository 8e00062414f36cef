package io.holdfast.workload;

import io.holdfast.harness.Reply.Answered;
import io.holdfast.testing.Eventually;
import io.holdfast.workload.LockAnswer.Unavailable;
import io.holdfast.workload.LockAnswer.Unknown;
import io.holdfast.workload.LockAnswer.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** Retries a request on the next node with the same idempotency key, until it gets a definite response or times out. */
public final class RequestRetry {

    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(60);

    private RequestRetry() {}

    /**
     * Returns the first definite response. On timeout, the result is unknown if any attempt may have taken effect, and
     * otherwise unavailable.
     */
    public static LockAnswer decided(List<String> nodes, Duration limit, Function<String, LockAnswer> attempt) {
        return decided(nodes, limit, true, attempt);
    }

    /** Retries like {@code decided}, unless the request certainly had no effect. */
    static LockAnswer decidedIfBegun(List<String> nodes, Duration limit, Function<String, LockAnswer> attempt) {
        return decided(nodes, limit, false, attempt);
    }

    /** Opens a session, with retries, and returns its id. */
    public static String opened(LocksApi locks, List<String> nodes, String name, Duration ttl) {
        var key = name.substring(0, Math.min(name.length(), 60)) + "-" + System.nanoTime();
        var turn = new AtomicInteger();
        var reply = Eventually.until(
                SESSION_TIMEOUT,
                "a session for " + name,
                () -> locks.open(nodes.get(turn.getAndIncrement() % nodes.size()), name, ttl, key),
                answer -> answer instanceof Answered answered && answered.status() == 201);
        return ((Answered) reply).body().path("session").asString();
    }

    private static LockAnswer decided(
            List<String> nodes, Duration limit, boolean untilBegun, Function<String, LockAnswer> attempt) {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        LockAnswer doubt = null;
        for (int turn = 0; ; turn++) {
            var answer = attempt.apply(nodes.get(turn % nodes.size()));
            switch (answer) {
                case Unknown _, Waiting _ -> doubt = answer;
                case Unavailable _ -> {
                    if (!untilBegun && doubt == null) {
                        return answer;
                    }
                }
                default -> {
                    return answer;
                }
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                return doubt == null ? answer : new Unknown("undecided after " + limit + ": " + doubt);
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }
}

package io.holdfast.linearizability;

import io.holdfast.linearizability.Verdict.Linearizable;
import io.holdfast.linearizability.Verdict.Undecided;
import io.holdfast.linearizability.Verdict.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides whether a history is linearizable, with the algorithm of Wing and Gong and Lowe's cache of visited
 * configurations. Each partition is checked on its own.
 */
public final class LinearizabilityChecker<S, I, O> {

    private static final long STEPS_MAX = 5_000_000;
    private static final Duration TIME_MAX = Duration.ofMinutes(2);

    private final Specification<S, I, O> specification;
    private final long stepsMax;
    private final Duration timeMax;

    public LinearizabilityChecker(Specification<S, I, O> specification) {
        this(specification, STEPS_MAX, TIME_MAX);
    }

    /** {@code stepsMax} limits the search in each partition, {@code timeMax} the whole check. */
    public LinearizabilityChecker(Specification<S, I, O> specification, long stepsMax, Duration timeMax) {
        this.specification = specification;
        this.stepsMax = stepsMax;
        this.timeMax = timeMax;
    }

    /** A violation in any partition takes precedence over an undecided one. */
    public Verdict check(Collection<Operation<I, O>> history) {
        long deadlineNanos = System.nanoTime() + timeMax.toNanos();
        Map<Object, List<Operation<I, O>>> parts = new LinkedHashMap<>();
        for (var operation : history) {
            parts.computeIfAbsent(specification.partition(operation.input()), _ -> new ArrayList<>())
                    .add(operation);
        }
        Undecided undecided = null;
        long steps = 0;
        for (var part : parts.entrySet()) {
            var verdict =
                    new HistorySearch<>(specification, part.getKey(), part.getValue()).run(stepsMax, deadlineNanos);
            switch (verdict) {
                case Violation violation -> {
                    return violation;
                }
                case Undecided unclear -> undecided = unclear;
                case Linearizable found -> steps += found.steps();
            }
        }
        return undecided != null ? undecided : new Linearizable(parts.size(), history.size(), steps);
    }
}

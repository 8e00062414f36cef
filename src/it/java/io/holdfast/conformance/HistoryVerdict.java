package io.holdfast.conformance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Judges the runs of one history. A stall of the machine lengthens the disturbances, for which the clients have a margin
 * of a fifteenth of the visibility timeout. A run with violations and a longer stall is therefore repeated. Since a fault
 * may need a slow node, such a history never passes: it is skipped after a clean run, and fails without one.
 * Workers must recover from any disturbance, so a stuck queue is excused only by a stall of a whole visibility timeout.
 */
final class HistoryVerdict {

    /** The violation of a queue that has messages, but whose counters have not changed for {@link #STUCK_TIME}. */
    static final String STUCK = "stuck";

    /** Longer than the longest job, a visibility timeout and a request timeout together. */
    static final Duration STUCK_TIME = Duration.ofSeconds(90);

    private static final int RUNS_MAX = 4;

    private final WorkerHistory history;
    private final List<String> reports = new ArrayList<>();

    HistoryVerdict(WorkerHistory history) {
        this.history = history;
    }

    /** Returns true if the history has passed, and false if it needs another run. Otherwise, fails or skips the test. */
    boolean add(String run, Map<String, ?> violations, Duration stall) {
        if (violations.isEmpty()) {
            assumeTrue(reports.isEmpty(), () -> "passed only when repeated, after " + reports);
            return true;
        }
        reports.add("%s: %s; the node took up to %s".formatted(run, violations, stall));
        var margin = violations.containsKey(STUCK)
                ? history.visibility()
                : history.visibility().dividedBy(15);
        if (reports.size() == RUNS_MAX || stall.compareTo(margin) <= 0) {
            throw new AssertionError(reports + "; " + history);
        }
        System.out.println("repeating " + reports.getLast() + "; " + history);
        return false;
    }
}

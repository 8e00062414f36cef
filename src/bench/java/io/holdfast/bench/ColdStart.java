package io.holdfast.bench;

import java.util.List;
import java.util.Locale;

/**
 * Holdfast's first minute under load, right after its nodes and the client have started.
 *
 * @param share the rate of that minute divided by the median rate after the burn-in; NaN without valid runs
 */
record ColdStart(Run run, double share) {

    static ColdStart of(Run run, List<Run> warmRuns) {
        double share = new Ratios(warmRuns)
                .typical(run.contender(), run.clients())
                .filter(_ -> run.isValid())
                .map(warm -> run.cyclesPerSecond() / warm.cyclesPerSecond())
                .orElse(Double.NaN);
        return new ColdStart(run, share);
    }

    String text() {
        return String.format(
                Locale.ROOT,
                "The first minute after a cold start, at %s of the warm rate:%n%s",
                ResultTable.known("%.0f%%", share * 100),
                ResultTable.row(run));
    }
}

package io.holdfast.bench;

import java.util.List;
import java.util.Locale;

/**
 * Holdfast's first minute under load, while its leader runs code that is not compiled yet.
 *
 * @param share the rate of that minute divided by the median rate after the burn-in; NaN without valid runs
 */
record ColdStart(Cause cause, Run run, double share) {

    enum Cause {
        START("a cold start"),
        LEADER_CHANGE("a leader change");

        final String text;

        Cause(String text) {
            this.text = text;
        }
    }

    static ColdStart of(Cause cause, Run run, List<Run> warmRuns) {
        double share = new Ratios(warmRuns)
                .typical(run.system(), run.clients())
                .filter(_ -> run.isValid())
                .map(warm -> run.measured().perSecond() / warm.measured().perSecond())
                .orElse(Double.NaN);
        return new ColdStart(cause, run, share);
    }

    String text() {
        return String.format(
                Locale.ROOT,
                "The first minute after %s, at %s of the warm rate:%n%s",
                cause.text,
                ResultTable.known("%.0f%%", share * 100),
                ResultTable.row(run));
    }
}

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
        START("a cold start", "firstMinute"),
        LEADER_CHANGE("a leader change", "firstMinuteOfNewLeader");

        final String text;
        final String jsonName;

        Cause(String text, String jsonName) {
            this.text = text;
            this.jsonName = jsonName;
        }
    }

    static ColdStart of(Cause cause, Run run, List<Run> warmRuns) {
        double share = new Ratios(warmRuns)
                .typical(run.contender(), run.clients())
                .filter(_ -> run.isValid())
                .map(warm -> run.cyclesPerSecond() / warm.cyclesPerSecond())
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

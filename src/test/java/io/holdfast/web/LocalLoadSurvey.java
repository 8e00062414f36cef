package io.holdfast.web;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.load.LoadReport;
import io.holdfast.cluster.load.LoadSurvey;
import io.holdfast.cluster.load.LoadWindow;
import io.holdfast.core.ResourceCounter;
import java.util.List;
import java.util.Map;

/** A load survey of one node without groups, in which each report ends an interval. Node n2 runs an earlier version. */
public final class LocalLoadSurvey implements LoadSurvey {

    private static final long INTERVAL_MILLIS = 60_000;

    private final LoadWindow window = new LoadWindow(0);
    private long now;

    @Override
    public synchronized LoadReport report() {
        now += INTERVAL_MILLIS;
        window.tick(now, Map.of());
        return LoadReport.of(
                List.of(CoordinationGroup.GROUP),
                List.of(window.load("n1", Map.of())),
                Map.of("n2", LoadReport.Absence.EARLIER_VERSION));
    }

    @Override
    public ResourceCounter counter() {
        return window.counter();
    }
}

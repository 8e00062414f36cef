package io.holdfast.web.history;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.web.Api;
import io.holdfast.web.history.HistorySeries.Aggregation;
import io.holdfast.web.history.SampleRecorder.Part;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.springframework.stereotype.Component;

/** Samples the requests and the coordination state from this node's meters. */
@Component
final class MeterHistorySource implements HistorySource {

    private static final List<HistorySeries<MeterRegistry>> SERIES = List.of(
            gauge("lockHolds", "holdfast.lock.held"),
            gauge("lockWaiters", "holdfast.lock.waiters"),
            gauge("sessions", "holdfast.sessions"),
            gauge("queues", "holdfast.queues"),
            gauge("caches", "holdfast.caches"));

    private final CoordinationGroup coordinationGroup;
    private final MeterRegistry meters;

    MeterHistorySource(CoordinationGroup coordinationGroup, MeterRegistry meters) {
        this.coordinationGroup = coordinationGroup;
        this.meters = meters;
    }

    private static HistorySeries<MeterRegistry> gauge(String series, String meter) {
        return new HistorySeries<>(
                series,
                Aggregation.SUM,
                registry -> registry.find(meter).gauges().stream()
                        .mapToDouble(Gauge::value)
                        .filter(Double::isFinite)
                        .sum());
    }

    @Override
    public void record(SampleRecorder recorder) {
        // A forwarded request has its path only on the node that executes it, and so is counted once.
        var requests = meters.find("http.server.requests")
                .tag("uri", uri -> uri.startsWith(Api.V1))
                .timers();
        var errors = requests.stream()
                .filter(timer -> "SERVER_ERROR".equals(timer.getId().getTag("outcome")))
                .toList();
        var grants =
                meters.find("holdfast.lock.acquire").tag("outcome", "granted").timers();
        boolean leads = coordinationGroup.leads();
        recorder.total(
                "cluster",
                SERIES,
                List.of(new Part<MeterRegistry>(leads ? meters : null, leads)),
                Map.of(
                        "requestsPerSecond", count(requests),
                        "serverErrorsPerSecond", count(errors),
                        "lockGrantsPerSecond", count(grants),
                        "lockGrantMillisPerSecond",
                                grants.stream()
                                        .mapToDouble(timer -> timer.totalTime(TimeUnit.MILLISECONDS))
                                        .sum()));
    }

    private static double count(Collection<Timer> timers) {
        return timers.stream().mapToDouble(Timer::count).sum();
    }
}

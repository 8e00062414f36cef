package io.holdfast.web.admin;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.UsageTally;
import io.holdfast.core.Limit;
import io.holdfast.core.UsageReport;
import io.holdfast.core.UsageSource;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Component;

/** Measures this node's usage of all limits, and publishes it as metrics. */
@Component
final class NodeUsage implements MeterBinder {

    /** All gauges of a scrape share one measurement. */
    private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Measurement(long nanos, Map<Limit, UsageTally.Usage> usages) {}

    private final ObjectProvider<UsageSource> sources;
    private volatile Measurement last = new Measurement(System.nanoTime() - REUSE_NANOS, Map.of());

    NodeUsage(ObjectProvider<UsageSource> sources) {
        this.sources = sources;
    }

    void reportTo(UsageReport report) {
        for (var source : sources) {
            try {
                source.reportUsage(report);
            } catch (ClusterException _) {
                // This node has no replica of that state; the nodes that have one report it.
            }
        }
    }

    Map<Limit, UsageTally.Usage> measure() {
        var tally = new UsageTally();
        reportTo(tally);
        var usages = tally.usages();
        last = new Measurement(System.nanoTime(), usages);
        return usages;
    }

    @Override
    public void bindTo(MeterRegistry meters) {
        for (var limit : Limit.values()) {
            gauge(
                    meters,
                    "holdfast.limit.used",
                    "Usage of the fullest instance of the limit",
                    limit,
                    UsageTally.Usage::used);
            gauge(
                    meters,
                    "holdfast.limit.capacity",
                    "Maximum of the fullest instance of the limit",
                    limit,
                    UsageTally.Usage::max);
            if (limit.whenFull() == Limit.WhenFull.REJECTS) {
                gauge(
                        meters,
                        "holdfast.limit.ratio",
                        "Used part of a limit that rejects requests",
                        limit,
                        UsageTally.Usage::ratio);
            }
        }
    }

    private void gauge(
            MeterRegistry meters,
            String name,
            String description,
            Limit limit,
            ToDoubleFunction<UsageTally.Usage> value) {
        Gauge.builder(name, () -> {
                    var usage = (System.nanoTime() - last.nanos() < REUSE_NANOS ? last.usages() : measure()).get(limit);
                    return usage == null ? 0 : value.applyAsDouble(usage);
                })
                .description(description)
                .tag("limit", CapacityView.word(limit))
                .register(meters);
    }
}

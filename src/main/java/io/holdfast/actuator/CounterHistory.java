package io.holdfast.actuator;

import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Samples the series of a counter, to tell how much they have increased recently. Not thread-safe. */
final class CounterHistory {

    /** Bounds the number of samples, however often they are requested. */
    private static final long SAMPLE_NANOS = Duration.ofSeconds(4).toNanos();

    private record Sample(long nanos, Map<String, Long> counts) {}

    private final MeterRegistry meters;
    private final String counter;
    private final String tag;
    private final long windowNanos;
    private final List<Sample> samples = new LinkedList<>();

    /** @param tag distinguishes the series; empty if there is only one */
    CounterHistory(MeterRegistry meters, String counter, String tag, Duration window) {
        this.meters = meters;
        this.counter = counter;
        this.tag = tag;
        windowNanos = window.toNanos();
    }

    /** The positive increases by the value of the tag, since the last sample before the window, or else the first. */
    Map<String, Long> increases(long nowNanos) {
        var counts = counts();
        if (samples.isEmpty() || nowNanos - samples.getLast().nanos() >= SAMPLE_NANOS) {
            samples.add(new Sample(nowNanos, counts));
        }
        while (samples.size() > 1 && nowNanos - samples.get(1).nanos() >= windowNanos) {
            samples.removeFirst();
        }
        var increases = new TreeMap<>(counts);
        increases.replaceAll(
                (series, count) -> count - samples.getFirst().counts().getOrDefault(series, 0L));
        increases.values().removeIf(increase -> increase <= 0);
        return increases;
    }

    private Map<String, Long> counts() {
        var counts = new HashMap<String, Long>();
        for (var meter : meters.find(counter).meters()) {
            var series = Objects.requireNonNullElse(meter.getId().getTag(tag), "");
            meter.measure().forEach(measurement -> counts.put(series, (long) measurement.getValue()));
        }
        return counts;
    }
}

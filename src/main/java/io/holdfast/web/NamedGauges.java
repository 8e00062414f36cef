package io.holdfast.web;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Gauges of named resources, such as queues, computed from the shards or partitions that this node leads: the sum over
 * all nodes is the value of the resource. The first {@link #NAMES_MAX} names have a tag of their own; all others share
 * one.
 *
 * @param <V> the statistics of one shard or partition
 */
public final class NamedGauges<V> {

    public static final int NAMES_MAX = 100;
    public static final String OTHERS = "(others)";
    public static final String TEMPORARY = "(temporary)";

    private record Series<V>(Tags tags, ToDoubleFunction<List<V>> value) {}

    /** Keeps the gauge of a series across updates, because a scrape can fail while a gauge is being replaced. */
    private static final class Meter<V> {

        private final MultiGauge gauge;
        private final List<Series<V>> series;
        private volatile Map<Tags, Double> values = Map.of();

        Meter(MultiGauge gauge, List<Series<V>> series) {
            this.gauge = gauge;
            this.series = series;
        }

        void update(String nameTag, Map<String, List<V>> parts) {
            var next = new HashMap<Tags, Double>();
            parts.forEach((name, some) -> series.forEach(
                    one -> next.put(one.tags().and(nameTag, name), one.value().applyAsDouble(some))));
            values = next;
            gauge.register(next.keySet().stream()
                    .map(tags -> Row.of(tags, () -> values.getOrDefault(tags, 0.0)))
                    .toList());
        }
    }

    private final MeterRegistry registry;
    private final String nameTag;
    private final List<Meter<V>> meters = new ArrayList<>();

    /** @param nameTag the key of the tag with the name */
    public NamedGauges(MeterRegistry registry, String nameTag) {
        this.registry = registry;
        this.nameTag = nameTag;
    }

    /** Whether the tag stands for several resources. */
    public static boolean isShared(String name) {
        return name.equals(OTHERS) || name.equals(TEMPORARY);
    }

    /** Adds a gauge whose value is the sum over the parts. */
    public void sum(String meter, String description, @Nullable String unit, ToDoubleFunction<V> part) {
        add(meter, description, unit, List.of(new Series<>(Tags.empty(), sum(part))));
    }

    /** Adds a gauge with an additional tag, summed separately for each tag value. */
    public void sums(String meter, String description, String tag, Map<String, ToDoubleFunction<V>> parts) {
        var series = new ArrayList<Series<V>>();
        parts.forEach((value, part) -> series.add(new Series<>(Tags.of(tag, value), sum(part))));
        add(meter, description, null, series);
    }

    /** Adds a gauge that reports the maximum duration over all parts, in seconds. */
    public void longest(String meter, String description, ToDoubleFunction<V> millis) {
        max(meter, description, "seconds", part -> millis.applyAsDouble(part) / 1_000);
    }

    /** Adds a gauge that reports the maximum over all parts. */
    public void max(String meter, String description, @Nullable String unit, ToDoubleFunction<V> part) {
        ToDoubleFunction<List<V>> max =
                parts -> parts.stream().mapToDouble(part).max().orElse(0);
        add(meter, description, unit, List.of(new Series<>(Tags.empty(), max)));
    }

    private static <V> ToDoubleFunction<List<V>> sum(ToDoubleFunction<V> part) {
        return parts -> parts.stream().mapToDouble(part).sum();
    }

    private void add(String meter, String description, @Nullable String unit, List<Series<V>> series) {
        meters.add(new Meter<>(
                MultiGauge.builder(meter)
                        .description(description)
                        .baseUnit(unit)
                        .register(registry),
                series));
    }

    /** Updates all gauges. Resources without parts on this node have no gauges. */
    public void update(Map<String, List<V>> partsByName) {
        var parts = new LinkedHashMap<String, List<V>>();
        partsByName.forEach((name, some) -> {
            if (!some.isEmpty()) {
                parts.computeIfAbsent(parts.size() < NAMES_MAX ? name : OTHERS, _ -> new ArrayList<>())
                        .addAll(some);
            }
        });
        updateTagged(parts);
    }

    /** Updates all gauges from parts that the caller has grouped under a bounded number of tags. */
    public void updateTagged(Map<String, List<V>> partsByTag) {
        meters.forEach(meter -> meter.update(nameTag, partsByTag));
    }
}

package io.holdfast.web.history;

import io.holdfast.cluster.ClusterException;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.web.LocalViews;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds this node's share of one sample, and converts counters to rates. Not thread-safe. */
public final class SampleRecorder {

    /** The statistics of a local replica of one shard or partition. Only the leader's replica is counted. */
    public record Part<V>(@Nullable V view, boolean led) {

        /** Reads the local replica; the view is null if there is none. */
        public static <V extends RemoteQueryResult> Part<V> of(LocalViews.Source<V> source) {
            try {
                return new Part<>(
                        source.group().askLocal(source.query()), source.group().leads());
            } catch (ClusterException _) {
                return new Part<>(null, false);
            }
        }
    }

    private record CounterId(String subject, int part, String series) {}

    /** The part number of counters that belong to the node. */
    private static final int NODE = -1;

    private final Map<CounterId, Double> previous;

    /** The subjects of the previous sample; empty if there was none. */
    private final Set<String> previouslyMeasured;

    private final double seconds;
    private final Map<CounterId, Double> counters = new HashMap<>();
    private final Set<String> measured = new HashSet<>();
    private final Map<String, Integer> resourcesByKind = new HashMap<>();
    private final Map<String, PartialSample> subjects = new HashMap<>();

    SampleRecorder() {
        this(Map.of(), Set.of(), 1);
    }

    private SampleRecorder(Map<CounterId, Double> previous, Set<String> previouslyMeasured, double seconds) {
        this.previous = previous;
        this.previouslyMeasured = previouslyMeasured;
        this.seconds = seconds;
    }

    /** Returns the recorder of the following sample. */
    SampleRecorder next(double secondsLater) {
        return new SampleRecorder(counters, measured, secondsLater);
    }

    /**
     * Adds to the totals of a kind of resource.
     *
     * @param nodeCounters counters that every node has for itself, by the name of their rate
     */
    public <V> void total(
            String kind, List<HistorySeries<V>> series, List<Part<V>> parts, Map<String, Double> nodeCounters) {
        subjects.merge(kind, measure(kind, series, parts, nodeCounters), PartialSample::withSubject);
    }

    /**
     * Records a resource, and adds it to the totals.
     *
     * @param historiesMax how many resources of this kind, in the order of recording, get a history of their own
     */
    public <V> void resource(
            HistorySubject subject,
            List<HistorySeries<V>> series,
            List<Part<V>> parts,
            Map<String, Double> nodeCounters,
            int historiesMax) {
        var sample = measure(subject.id(), series, parts, nodeCounters);
        subjects.merge(subject.kind(), sample, PartialSample::withSubject);
        if (resourcesByKind.merge(subject.kind(), 1, Integer::sum) <= historiesMax) {
            subjects.put(subject.id(), sample);
        }
    }

    private <V> PartialSample measure(
            String subject, List<HistorySeries<V>> allSeries, List<Part<V>> parts, Map<String, Double> nodeCounters) {
        measured.add(subject);
        var sums = new HashMap<String, Double>();
        var maxima = new HashMap<String, Double>();
        nodeCounters.forEach((series, count) -> sums.put(series, rate(new CounterId(subject, NODE, series), count)));
        for (var series : allSeries) {
            var target = series.aggregation() == HistorySeries.Aggregation.MAX ? maxima : sums;
            target.put(series.name(), aggregate(subject, series, parts));
        }
        long led =
                parts.stream().filter(part -> part.led() && part.view() != null).count();
        return new PartialSample((int) led, parts.size(), sums, maxima);
    }

    /** A follower tracks counters too, so that it knows the rate as soon as it leads. */
    private <V> double aggregate(String subject, HistorySeries<V> series, List<Part<V>> parts) {
        double result = 0;
        for (int number = 0; number < parts.size(); number++) {
            var view = parts.get(number).view();
            if (view == null || (!parts.get(number).led() && series.aggregation() != HistorySeries.Aggregation.RATE)) {
                continue;
            }
            double value = series.value().applyAsDouble(view);
            double withPart = switch (series.aggregation()) {
                case SUM -> result + value;
                case MAX -> Math.max(result, value);
                case RATE -> result + rate(new CounterId(subject, number, series.name()), value);
            };
            if (parts.get(number).led()) {
                result = withPart;
            }
        }
        return result;
    }

    /** The counters of a resource that was created since the previous sample started at zero. */
    private double rate(CounterId id, double count) {
        counters.put(id, count);
        boolean isNew = !previouslyMeasured.isEmpty() && !previouslyMeasured.contains(id.subject());
        return Math.max(0, count - previous.getOrDefault(id, isNew ? 0 : count)) / seconds;
    }

    /** The recorded values, by kind for totals and by {@link HistorySubject#id} for resources. */
    Map<String, PartialSample> subjects() {
        return subjects;
    }
}

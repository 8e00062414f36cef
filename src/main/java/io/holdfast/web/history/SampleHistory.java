package io.holdfast.web.history;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Stores the latest samples in ring buffers. A subject is dropped as soon as a sample omits it. */
public final class SampleHistory {

    static final int SAMPLES_MAX = 360;
    static final double UNKNOWN = -1;

    private final Duration interval;
    private final InstantSource clock;
    private final long[] times = new long[SAMPLES_MAX];
    private final Map<String, Map<String, double[]>> subjects = new HashMap<>();
    private int next;
    private int size;

    SampleHistory(Duration interval, InstantSource clock) {
        this.interval = interval;
        this.clock = clock;
    }

    synchronized void add(Map<String, PartialSample> sample) {
        subjects.keySet().retainAll(sample.keySet());
        sample.forEach((subject, measured) -> {
            var buffers = subjects.computeIfAbsent(subject, _ -> new HashMap<>());
            buffers.values().forEach(buffer -> buffer[next] = UNKNOWN);
            measured.values()
                    .forEach((series, value) -> buffers.computeIfAbsent(series, _ -> emptyBuffer())[next] =
                            Math.rint(value * 1_000) / 1_000);
        });
        times[next] = clock.millis();
        next = (next + 1) % SAMPLES_MAX;
        size = Math.min(size + 1, SAMPLES_MAX);
    }

    private static double[] emptyBuffer() {
        var buffer = new double[SAMPLES_MAX];
        Arrays.fill(buffer, UNKNOWN);
        return buffer;
    }

    synchronized boolean isEmpty() {
        return size == 0;
    }

    /** Returns the history of a resource; it has no series if the resource is not sampled. */
    public HistoryView of(HistorySubject subject) {
        return view(subject.id()::equals);
    }

    HistoryView totals() {
        return view(HistorySubject::isTotal);
    }

    private synchronized HistoryView view(Predicate<String> isSelected) {
        var series = new TreeMap<String, List<Double>>();
        subjects.forEach((subject, buffers) -> {
            if (isSelected.test(subject)) {
                buffers.forEach((name, buffer) ->
                        series.put(name, slots().mapToObj(slot -> buffer[slot]).toList()));
            }
        });
        return new HistoryView(
                interval.toMillis(),
                clock.millis(),
                slots().mapToObj(slot -> times[slot]).toList(),
                series);
    }

    private IntStream slots() {
        return IntStream.range(next - size, next).map(slot -> Math.floorMod(slot, SAMPLES_MAX));
    }
}

package io.holdfast.cluster;

import io.holdfast.core.Limit;
import io.holdfast.core.LimitConsumer;
import io.holdfast.core.UsageReport;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;

/** Collects the fullest instance of each limit, and the heap of each consumer. Not thread-safe. */
public final class UsageTally implements UsageReport {

    /** The usage of one instance of a limit. */
    public record Usage(LimitConsumer consumer, long used, long max) {

        /** The used part: 1 at the limit. */
        public double ratio() {
            return (double) used / Math.max(1, max);
        }
    }

    private final Map<Limit, Usage> fullest = new EnumMap<>(Limit.class);
    private final Map<LimitConsumer, Long> heap = new HashMap<>();

    @Override
    public void add(Limit limit, LimitConsumer consumer, long used, long max) {
        var usage = new Usage(used == 0 ? LimitConsumer.NONE : consumer, used, max);
        fullest.merge(limit, usage, (one, other) -> other.ratio() > one.ratio() ? other : one);
    }

    @Override
    public void heap(LimitConsumer consumer, long bytes) {
        heap.merge(consumer, bytes, Long::sum);
    }

    public long heapOf(LimitConsumer consumer) {
        return heap.getOrDefault(consumer, 0L);
    }

    /** The consumer with the most heap. */
    public LimitConsumer largest() {
        return heap.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse(LimitConsumer.NONE);
    }

    /** The reported limits, in the order of their declaration. */
    public Map<Limit, Usage> usages() {
        var usages = new EnumMap<>(fullest);
        usages.computeIfPresent(Limit.STATE_MEMORY, (_, memory) -> new Usage(largest(), memory.used(), memory.max()));
        return usages;
    }
}

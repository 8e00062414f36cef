package io.holdfast.raft.health;

import java.util.Map;
import java.util.TreeMap;

/** Lets a verdict of slowness or timeouts outlast its measurements, which fluctuate. Used by one thread, with a monotonic time. */
final class SlownessMemory {

    private static final long HOLD_MILLIS = 10_000;

    private record Entry(Impairment verdict, long foundMillis) {}

    private final Map<String, Entry> entries = new TreeMap<>();

    /** Adds the recently slow nodes to the current verdicts, provided that the impaired nodes remain a minority. */
    Map<String, Impairment> extend(Map<String, Impairment> found, int nodes, long nowMillis) {
        found.forEach((node, verdict) -> entries.put(node, new Entry(verdict, nowMillis)));
        entries.values()
                .removeIf(entry ->
                        !entry.verdict().cause().isSlowness() || nowMillis - entry.foundMillis() >= HOLD_MILLIS);
        var extended = new TreeMap<>(found);
        entries.forEach((node, entry) -> extended.putIfAbsent(node, entry.verdict()));
        if (2 * extended.size() < nodes) {
            return extended;
        }
        entries.keySet().retainAll(found.keySet());
        return found;
    }
}

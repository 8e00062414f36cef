package io.holdfast.raft.health;

import io.holdfast.raft.storage.SyncTimer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Measures this node's disk from the progress of its groups, without touching it. Used by one thread. */
final class DiskLatency {

    private static final long CHECK_MILLIS = 250;
    private static final int SAMPLES_MIN = 5;
    private static final int SAMPLES_MAX = 9;
    private static final long SAMPLE_AGE_MILLIS_MAX = 60_000;

    private record Sample(long atMillis, long syncMillis) {}

    private final Deque<Sample> samples = new ArrayDeque<>();
    private final Deque<Sample> fastest = new ArrayDeque<>();
    private SyncTimer.Totals counted = SyncTimer.Totals.NONE;
    private Map<Position, Long> waits = Map.of();

    /** A bit for each of the last 32 checks, set if it has found no progress. */
    private int stalledChecks;

    /** The index at which a group waits for the disk. */
    record Position(String group, long index) {}

    /** Returns for how long the slowest of these groups has made no progress. */
    long stallMillis(List<Position> waiting, long stepMillis) {
        var next = new HashMap<Position, Long>();
        waiting.forEach(position -> next.put(position, waits.getOrDefault(position, -stepMillis) + stepMillis));
        waits = next;
        long millis = next.values().stream().max(Long::compare).orElse(0L);
        stalledChecks = (stalledChecks << 1) | (millis > 0 ? 1 : 0);
        return millis;
    }

    /** Excludes the latest check and its syncs from the history, because the process was waiting for CPU time. */
    void discardLatest(SyncTimer.Totals totals) {
        counted = totals;
        stalledChecks &= ~1;
        // The shortage began some checks before it was detected.
        samples.removeIf(sample -> sample.syncMillis() >= ImpairmentRule.SLOW_MILLIS);
    }

    long recentStallMillis() {
        return Integer.bitCount(stalledChecks) * CHECK_MILLIS;
    }

    /** Returns the median sync time of the recent rounds that had syncs; -1 if there are too few. */
    long syncMillis(SyncTimer.Totals totals, long nowMillis) {
        if (totals.count() > counted.count()) {
            long meanNanos = (totals.nanos() - counted.nanos()) / (totals.count() - counted.count());
            samples.addLast(new Sample(nowMillis, TimeUnit.NANOSECONDS.toMillis(meanNanos)));
            counted = totals;
        }
        var sorted = trimAndSort(samples, nowMillis);
        return sorted.length < SAMPLES_MIN ? -1 : sorted[sorted.length / 2];
    }

    /** Returns the shortest sync time of the recent rounds that had syncs; -1 if there are too few. */
    long fastestSyncMillis(SyncTimer syncs, long nowMillis) {
        syncs.takeFastestNanos()
                .ifPresent(nanos -> fastest.addLast(new Sample(nowMillis, TimeUnit.NANOSECONDS.toMillis(nanos))));
        var sorted = trimAndSort(fastest, nowMillis);
        return sorted.length < SAMPLES_MAX ? -1 : sorted[0];
    }

    private static long[] trimAndSort(Deque<Sample> history, long nowMillis) {
        if (history.size() > SAMPLES_MAX) {
            history.removeFirst();
        }
        history.removeIf(sample -> nowMillis - sample.atMillis() > SAMPLE_AGE_MILLIS_MAX);
        return history.stream().mapToLong(Sample::syncMillis).sorted().toArray();
    }
}

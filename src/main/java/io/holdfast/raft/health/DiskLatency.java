package io.holdfast.raft.health;

import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.storage.SyncTimer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Measures this node's disk from the progress of its groups, without touching it. Used by one thread. */
final class DiskLatency {

    private static final int SAMPLES_MIN = 5;

    private record Sample(long atMillis, long syncMillis) {}

    /**
     * For how long a group has been waiting for the disk at one index.
     *
     * @param isFinal whether the index is committed, so that the entry after it can only be replaced by another
     */
    private record Wait(long index, boolean isFinal, long millis) {}

    private final Deque<Sample> samples = new ArrayDeque<>();
    private SyncTimer.Totals counted = SyncTimer.Totals.NONE;
    private Map<String, Wait> waits = Map.of();

    /** A bit for each of the last 32 checks, set if it has found no progress. */
    private int stalledChecks;

    /** Returns for how long the slowest group has made no progress; -1 if this node has no replica. */
    long stallMillis(List<LocalGroup> groups, long stepMillis) {
        var next = new HashMap<String, Wait>();
        for (var group : groups) {
            var last = waits.get(group.name());
            var wait = waitOf(group, last);
            if (wait != null && last != null && last.index() == wait.index()) {
                next.put(group.name(), new Wait(wait.index(), wait.isFinal(), last.millis() + stepMillis));
            } else if (wait != null) {
                next.put(group.name(), wait);
            }
        }
        waits = next;
        long millis = next.values().stream().mapToLong(Wait::millis).max().orElse(0);
        stalledChecks = (stalledChecks << 1) | (millis > 0 ? 1 : 0);
        return groups.stream().anyMatch(group -> group.division() != null) ? millis : -1;
    }

    private static @Nullable Wait waitOf(LocalGroup group, @Nullable Wait last) {
        var here = group.division();
        if (here == null || !here.getInfo().getLifeCycleState().isRunning()) {
            return null;
        }
        var log = here.getRaftLog();
        long committed = log.getLastCommittedIndex();
        // A replica that stops applying its committed entries waits for its store, unless it is loading a snapshot.
        if (group.isApplyStalled()
                && group.state().index() < committed
                && here.getStateMachine().getLifeCycleState().isRunning()) {
            return new Wait(group.state().index(), false, 0);
        }
        long flushed = log.getFlushIndex();
        // Reading the last entry takes the log's lock, which Ratis holds once a stall has filled its queue of writes.
        if (last != null && last.isFinal() && last.index() == flushed) {
            return last;
        }
        var entry = log.getLastEntryTermIndex();
        return entry != null && flushed < entry.getIndex() ? new Wait(flushed, flushed <= committed, 0) : null;
    }

    long recentStallMillis() {
        return Integer.bitCount(stalledChecks) * ServiceMeasurement.CHECK_MILLIS;
    }

    /** Returns the median sync time of the recent rounds that had syncs; -1 if there are too few. */
    long syncMillis(SyncTimer.Totals totals, long nowMillis) {
        if (totals.count() > counted.count()) {
            long meanNanos = (totals.nanos() - counted.nanos()) / (totals.count() - counted.count());
            samples.addLast(new Sample(nowMillis, TimeUnit.NANOSECONDS.toMillis(meanNanos)));
            counted = totals;
        }
        if (samples.size() == 2 * SAMPLES_MIN) {
            samples.removeFirst();
        }
        samples.removeIf(sample -> nowMillis - sample.atMillis() > ServiceMeasurement.SETTLING_MILLIS);
        var sorted = samples.stream().mapToLong(Sample::syncMillis).sorted().toArray();
        return sorted.length < SAMPLES_MIN ? -1 : sorted[sorted.length / 2];
    }
}

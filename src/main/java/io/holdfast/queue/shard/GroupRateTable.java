package io.holdfast.queue.shard;

import io.holdfast.queue.DeliveryRate;
import io.holdfast.queue.QueueLimits;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state of each message group's {@link DeliveryRate}. It outlives the group's last message, and is removed once the
 * group has earned a full burst again. While the table is full, further groups wait in line for a place.
 */
final class GroupRateTable {

    /**
     * The state of one group, which is also a row of a snapshot.
     *
     * @param due when an exhausted rate allows the next delivery; otherwise when the row is removed
     */
    record GroupRate(String group, long schedule, boolean exhausted, long due) {}

    private record Timer(long due, String group) {}

    private static final Comparator<Timer> BY_TIME =
            Comparator.comparingLong(Timer::due).thenComparing(Timer::group);
    private static final int ROW_HEAP_BYTES = 210;

    private final Map<String, GroupRate> rows = new LinkedHashMap<>();
    private final TreeSet<Timer> openings = new TreeSet<>(BY_TIME);
    private final TreeSet<Timer> removals = new TreeSet<>(BY_TIME);

    /** The groups that wait for a place, in order. Empty unless the table is full. */
    final SequencedSet<String> line = new LinkedHashSet<>();

    int size() {
        return rows.size();
    }

    long heapBytes() {
        return (long) rows.size() * ROW_HEAP_BYTES;
    }

    Collection<GroupRate> rows() {
        return rows.values();
    }

    boolean holdsBack(String group) {
        if (rows.isEmpty()) {
            return false;
        }
        var row = rows.get(group);
        return row == null ? line.contains(group) : row.exhausted();
    }

    boolean hasPlaceFor(String group) {
        return rows.size() < QueueLimits.RATED_GROUPS_MAX || rows.containsKey(group);
    }

    /** When the group's exhausted rate allows a delivery; {@link MessageSlab#NEVER} if it is not exhausted. */
    long opens(String group) {
        var row = rows.get(group);
        return row != null && row.exhausted() ? row.due() : MessageSlab.NEVER;
    }

    void take(DeliveryRate rate, String group, long nowMillis) {
        var row = rows.get(group);
        set(rate, group, rate.advance(row == null ? 0 : row.schedule(), nowMillis), nowMillis);
    }

    /** Returns the table for another rate. It is empty if either rate is null. */
    GroupRateTable changed(@Nullable DeliveryRate previous, @Nullable DeliveryRate next, long nowMillis) {
        var table = new GroupRateTable();
        if (previous != null && next != null) {
            for (var row : rows.values()) {
                table.set(next, row.group(), next.carryOver(previous, row.schedule(), nowMillis), nowMillis);
            }
            table.line.addAll(line);
        }
        return table;
    }

    private void set(DeliveryRate rate, String group, long schedule, long nowMillis) {
        long opens = rate.allowsAt(schedule, 1);
        put(opens > nowMillis ? new GroupRate(group, schedule, true, opens) : open(group, schedule));
    }

    private static GroupRate open(String group, long schedule) {
        return new GroupRate(group, schedule, false, ShardTimers.nextSecond(schedule / DeliveryRate.MICROS_PER_MILLI));
    }

    void put(GroupRate row) {
        var old = rows.put(row.group(), row);
        if (old != null) {
            if (old.due() == row.due() && old.exhausted() == row.exhausted()) {
                return;
            }
            timersOf(old).remove(new Timer(old.due(), old.group()));
        }
        timersOf(row).add(new Timer(row.due(), row.group()));
    }

    private TreeSet<Timer> timersOf(GroupRate row) {
        return row.exhausted() ? openings : removals;
    }

    long nextOpening() {
        return openings.isEmpty() ? MessageSlab.NEVER : openings.first().due();
    }

    long nextDue() {
        return Math.min(
                nextOpening(),
                removals.isEmpty() ? MessageSlab.NEVER : removals.first().due());
    }

    /** Handles one deadline, which must be due. Returns the group that is no longer held back, if any. */
    @Nullable
    String passOne(long nowMillis) {
        if (nextOpening() <= nowMillis) {
            var group = openings.first().group();
            put(open(group, Objects.requireNonNull(rows.get(group)).schedule()));
            return group;
        }
        rows.remove(removals.removeFirst().group());
        if (line.isEmpty()) {
            return null;
        }
        var next = line.removeFirst();
        put(open(next, nowMillis * DeliveryRate.MICROS_PER_MILLI));
        return next;
    }
}

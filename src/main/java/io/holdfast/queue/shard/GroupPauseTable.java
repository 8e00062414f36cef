package io.holdfast.queue.shard;

import io.holdfast.queue.QueueLimits;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/** The paused message groups of a shard. A pause does not depend on whether its group has messages. */
final class GroupPauseTable {

    /** The pauses of one group, which are also part of a snapshot. */
    record GroupPause(String group, ShardPause sending, ShardPause receiving) {

        boolean isActive() {
            return sending.active() || receiving.active();
        }

        long ends() {
            return Math.min(sending.ends(), receiving.ends());
        }

        GroupPause later(long millis) {
            return new GroupPause(group, sending.later(millis), receiving.later(millis));
        }
    }

    private static final int ROW_HEAP_BYTES = 210;
    private static final Comparator<GroupPause> BY_END =
            Comparator.comparingLong(GroupPause::ends).thenComparing(GroupPause::group);

    private final TreeMap<String, GroupPause> byName = new TreeMap<>();
    private final TreeSet<GroupPause> byEnd = new TreeSet<>(BY_END);

    int size() {
        return byName.size();
    }

    long heapBytes() {
        return (long) size() * ROW_HEAP_BYTES;
    }

    List<GroupPause> rows() {
        return List.copyOf(byName.values());
    }

    /** The names of the paused groups that follow this one, in order. */
    Collection<String> after(String group) {
        return byName.tailMap(group, false).keySet();
    }

    ShardPause sending(String group) {
        var pause = byName.get(group);
        return pause == null ? ShardPause.NONE : pause.sending();
    }

    ShardPause receiving(String group) {
        var pause = byName.get(group);
        return pause == null ? ShardPause.NONE : pause.receiving();
    }

    boolean hasPlaceFor(GroupPause pause) {
        return size() < QueueLimits.PAUSED_GROUPS_MAX || !pause.isActive() || byName.containsKey(pause.group());
    }

    /** Replaces the pauses of a group. */
    void put(GroupPause pause) {
        var previous = byName.remove(pause.group());
        if (previous != null) {
            byEnd.remove(previous);
        }
        if (pause.isActive()) {
            byName.put(pause.group(), pause);
            byEnd.add(pause);
        }
    }

    long nextDue() {
        return byEnd.isEmpty() ? MessageSlab.NEVER : byEnd.first().ends();
    }

    /** Ends the first pause, which must be due, and returns its group. */
    String passOne(long nowMillis) {
        var first = byEnd.first();
        put(new GroupPause(
                first.group(), first.sending().at(nowMillis), first.receiving().at(nowMillis)));
        return first.group();
    }
}

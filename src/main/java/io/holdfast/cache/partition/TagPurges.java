package io.holdfast.cache.partition;

import io.holdfast.cache.CacheLimits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which tags were purged, and when. Entries written before the latest hard purge of one of their tags are
 * invalid. The record of a tag is removed when no older entry remains and all older fill leases have expired.
 */
final class TagPurges {

    /** A purge. */
    record Mark(long version, long millis) {}

    /** The purges of one tag. */
    private static final class Floor {
        /**
         * Both lists are in chronological order: the first purge after an entry was written is the one that applies.
         */
        private final List<Mark> hard = new ArrayList<>();

        private final List<Mark> soft = new ArrayList<>();

        Mark last() {
            if (hard.isEmpty() || soft.isEmpty()) {
                return hard.isEmpty() ? soft.getLast() : hard.getLast();
            }
            return soft.getLast().version() > hard.getLast().version() ? soft.getLast() : hard.getLast();
        }

        int marks() {
            return soft.size() + hard.size();
        }

        /**
         * Forgets purges that no entry depends on. The last hard purge stays, because the backing store may still have
         * entries that it ended.
         */
        void forget(long swept) {
            while (hard.size() > 1 && hard.getFirst().version() <= swept) {
                hard.removeFirst();
            }
            soft.removeIf(mark -> mark.version() <= swept);
        }
    }

    /** The purges of one tag in a snapshot. */
    record FloorRow(String tag, List<Mark> hard, List<Mark> soft) {}

    /** Ordered by the last purge of each tag, oldest first. */
    private final LinkedHashMap<String, Floor> byTag = new LinkedHashMap<>();

    private int marks;

    /** The number of purges that are remembered. */
    int size() {
        return marks;
    }

    /** @param swept all entries older than this have been checked against earlier purges */
    void purge(String tag, Mark mark, boolean soft, long swept) {
        var floor = byTag.remove(tag);
        if (floor == null) {
            floor = new Floor();
        }
        marks -= floor.marks();
        floor.forget(swept);
        (soft ? floor.soft : floor.hard).add(mark);
        marks += floor.marks();
        byTag.put(tag, floor);
    }

    /** The first hard purge that ended an entry with this version and these tags; null if none did. */
    @Nullable
    Mark ending(long version, List<String> tags) {
        Mark ending = null;
        for (var tag : tags) {
            var floor = byTag.get(tag);
            var first = floor == null ? null : first(floor.hard, version);
            if (first != null && (ending == null || first.version() < ending.version())) {
                ending = first;
            }
        }
        return ending;
    }

    /** The time of the first soft purge that made such an entry stale; {@link EntryRow#NEVER} if none did. */
    long staleSince(long version, List<String> tags) {
        long since = EntryRow.NEVER;
        for (var tag : tags) {
            var floor = byTag.get(tag);
            var first = floor == null ? null : first(floor.soft, version);
            if (first != null) {
                since = Math.min(since, first.millis());
            }
        }
        return since;
    }

    private static @Nullable Mark first(List<Mark> marks, long version) {
        for (var mark : marks) {
            if (mark.version() > version) {
                return mark;
            }
        }
        return null;
    }

    /** The last purge of any of these tags; {@link EntryRow#NO_VERSION} if none is remembered. */
    long last(List<String> tags) {
        long last = EntryRow.NO_VERSION;
        for (var tag : tags) {
            var floor = byTag.get(tag);
            if (floor != null) {
                last = Math.max(last, floor.last().version());
            }
        }
        return last;
    }

    /** The time after which no fill lease depends on the oldest purge record. */
    long nextDue() {
        return byTag.isEmpty()
                ? EntryRow.NEVER
                : byTag.firstEntry().getValue().last().millis() + CacheLimits.FILL_MILLIS_MAX;
    }

    /** The sequence of the last purge of the tag in the oldest record; {@link EntryRow#NEVER} if there is none. */
    long eldest() {
        return byTag.isEmpty()
                ? EntryRow.NEVER
                : byTag.firstEntry().getValue().last().version();
    }

    /** Removes the oldest record, and returns its tag. */
    String forgetEldest() {
        var eldest = byTag.pollFirstEntry();
        marks -= eldest.getValue().marks();
        return eldest.getKey();
    }

    List<FloorRow> save() {
        var rows = new ArrayList<FloorRow>(byTag.size());
        byTag.forEach((tag, floor) -> rows.add(new FloorRow(tag, List.copyOf(floor.hard), List.copyOf(floor.soft))));
        return rows;
    }

    void load(FloorRow row) {
        var floor = new Floor();
        floor.hard.addAll(row.hard());
        floor.soft.addAll(row.soft());
        marks += floor.marks();
        byTag.put(row.tag(), floor);
    }
}

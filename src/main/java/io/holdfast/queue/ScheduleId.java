package io.holdfast.queue;

/** Identifies a schedule. With a prefix as its name, it is a position in the list of schedules. */
public record ScheduleId(Shard shard, String name) implements Comparable<ScheduleId> {

    @Override
    public int compareTo(ScheduleId other) {
        int byShard = shard.compareTo(other.shard);
        return byShard != 0 ? byShard : name.compareTo(other.name);
    }
}

package io.holdfast.core;

/**
 * Moves the state of one primitive from the data groups of a backup to a different number of new data groups. All old
 * groups are added first; then the state of each new group is written.
 */
public interface Redistribution {

    /** The data groups of the new cluster. */
    interface NewGroups {

        /** The latest stamp across all old groups; each new group continues from it. */
        Stamp last();

        int count();

        /** The number of the new group that holds the given part of the named resource. */
        int groupOf(String name, int part);

        /** The primitive's key-value store in a group. */
        KeyValueStore store(int group);
    }

    /**
     * A data group of the backup.
     *
     * @param last the group's latest stamp
     * @param laterMillis the offset to add to its timestamps: each group has its own clock, and deadlines must keep
     *     their remaining time
     * @param store the primitive's key-value store, which is used only here and may be changed
     */
    record OldGroup(Stamp last, long laterMillis, KeyValueStore store) {}

    /**
     * Adds the state of a group.
     *
     * @param rows what {@link Machine#save} wrote at this snapshot version
     */
    void add(OldGroup old, RowSource rows, int version);

    /** Writes the state of a new group, for {@link Machine#load}. */
    void save(int group, RowSink rows);

    /**
     * Whether a stored result is still valid for a retry of its request. It is not if it covers only one old group's
     * part of the request.
     */
    default boolean isStillAnswer(Result result) {
        return true;
    }
}

package io.holdfast.cluster;

/** The Raft groups that hold queues and caches. Their number is fixed when the cluster is formed. */
public interface DataGroups {

    int count();

    /** Returns the group with this number, from 0 to {@link #count} - 1. */
    DataGroup group(int number);
}

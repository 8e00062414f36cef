package io.holdfast.cache.access;

import io.holdfast.cache.CacheCommand.Victim;
import io.holdfast.cache.CacheName;
import io.holdfast.cluster.DataGroup;
import java.util.List;

/** The port for choosing the entries to evict from a partition. */
public interface VictimSelection {

    /**
     * Returns the victims for one eviction command.
     *
     * @param minimum how many victims to select even if the partition fits its size limit
     * @throws io.holdfast.cluster.ClusterException if the group's leader cannot be reached
     */
    List<Victim> select(DataGroup group, CacheName cache, int minimum);
}

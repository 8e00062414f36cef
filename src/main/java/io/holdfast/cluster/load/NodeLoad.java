package io.holdfast.cluster.load;

import io.holdfast.core.ResourceCounter;
import java.util.List;

/**
 * The requests that one node has counted during a period.
 *
 * @param millis the length of the period
 * @param resources the busiest resources of each kind, with estimated counts
 */
public record NodeLoad(String node, long millis, List<GroupCounts> groups, List<ResourceCount> resources) {

    /**
     * The requests that the node has served as the leader of a group.
     *
     * @param leaderTerm the term in which the node leads the group now; 0 if it does not
     * @param saturatedMillis how long the group has been saturated without interruption
     */
    public record GroupCounts(String group, long leaderTerm, GroupMeter.Counts counts, long saturatedMillis) {}

    /** @param key the key of a cache entry; empty for other resources */
    public record Resource(ResourceCounter.Kind kind, String name, String key) {}

    public record ResourceCount(Resource resource, long requests) {}
}

package io.holdfast.cluster.load;

import io.holdfast.cluster.load.GroupMeter.Counts;
import io.holdfast.cluster.load.NodeLoad.Resource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The load of the cluster. Counts are summed over all nodes, so a change of leader does not affect the rates.
 *
 * @param windowMillis the period that the rates cover
 * @param resources requests per second of the busiest resources, in descending order within each kind
 * @param missing the nodes whose counts are not included
 */
public record LoadReport(
        long windowMillis, List<GroupLoad> groups, Map<Resource, Double> resources, Map<String, Absence> missing) {

    /** The number of resources that are reported of each kind. */
    static final int RESOURCES_MAX = 20;

    /** Why the counts of a node are missing. */
    public enum Absence {
        NO_ANSWER,
        EARLIER_VERSION
    }

    /**
     * The load of a Raft group.
     *
     * @param leader null if none of the nodes that answered leads the group
     * @param waitMillis the mean time that a write was queued for a log entry
     */
    public record GroupLoad(
            String group,
            @Nullable String leader,
            double writesPerSecond,
            double readsPerSecond,
            double bytesPerSecond,
            double waitMillis,
            long saturatedMillis) {

        public double requestsPerSecond() {
            return writesPerSecond + readsPerSecond;
        }
    }

    /** Combines the answers of the nodes. */
    public static LoadReport of(List<String> groups, List<NodeLoad> nodes, Map<String, Absence> missing) {
        // A node with a shorter period has just started, and served nothing before.
        long millis = nodes.stream().mapToLong(NodeLoad::millis).max().orElse(0);
        double seconds = Math.max(1, millis) / 1e3;
        var resources = new HashMap<Resource, Double>();
        for (var node : nodes) {
            node.resources()
                    .forEach(count -> resources.merge(count.resource(), count.requests() / seconds, Double::sum));
        }
        return new LoadReport(
                millis,
                groups.stream().map(group -> groupLoad(group, nodes, seconds)).toList(),
                ResourceSampler.busiest(resources, RESOURCES_MAX),
                new TreeMap<>(missing));
    }

    private static GroupLoad groupLoad(String group, List<NodeLoad> nodes, double seconds) {
        var sum = Counts.ZERO;
        String leader = null;
        long term = 0;
        long saturatedMillis = 0;
        for (var node : nodes) {
            for (var reported : node.groups()) {
                if (!reported.group().equals(group)) {
                    continue;
                }
                sum = sum.plus(reported.counts());
                // A deposed leader that is still unaware of it has a lower term.
                if (reported.leaderTerm() > term) {
                    term = reported.leaderTerm();
                    leader = node.node();
                    saturatedMillis = reported.saturatedMillis();
                }
            }
        }
        return new GroupLoad(
                group,
                leader,
                sum.writes() / seconds,
                sum.reads() / seconds,
                sum.bytes() / seconds,
                sum.meanWaitMillis(),
                saturatedMillis);
    }
}

package io.holdfast.cluster.load;

import io.holdfast.cluster.load.GroupMeter.Counts;
import io.holdfast.cluster.load.NodeLoad.Resource;
import io.holdfast.core.ResourceCounter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;

/** Keeps this node's request counts of the last minute, in intervals of five seconds. Thread-safe. */
public final class LoadWindow {

    private static final long WINDOW_MILLIS = 60_000;

    static final long INTERVAL_MILLIS = 5_000;

    /** A group is saturated during an interval in which its writes are queued this long on average. */
    static final long SATURATED_WAIT_MILLIS = 50;

    /** More than are reported, because the load of a resource may be spread over intervals and nodes. */
    private static final int RESOURCES_MAX = 3 * LoadReport.RESOURCES_MAX;

    private record Interval(long startMillis, Map<String, Counts> groups, Map<Resource, Long> resources) {}

    private final ResourceSampler unlogged = new ResourceSampler();
    private final ArrayDeque<Interval> intervals = new ArrayDeque<>();
    private final Map<String, Long> saturatedMillis = new HashMap<>();
    private long endMillis;

    /** @param nowMillis the time of a monotonic clock */
    public LoadWindow(long nowMillis) {
        endMillis = nowMillis;
    }

    /** See {@link LoadSurvey#counter}. */
    public ResourceCounter counter() {
        return unlogged;
    }

    /** Ends the current interval if it is due, and drains the meters, which are given by group name. */
    public synchronized void tick(long nowMillis, Map<String, GroupMeter> meters) {
        if (Math.floorDiv(nowMillis, INTERVAL_MILLIS) == Math.floorDiv(endMillis, INTERVAL_MILLIS)) {
            return;
        }
        long length = nowMillis - endMillis;
        var groups = new HashMap<String, Counts>();
        var resources = unlogged.drain();
        meters.forEach((group, meter) -> {
            var counts = meter.drain();
            groups.put(group, counts);
            addAll(resources, meter.resources().drain());
            if (counts.meanWaitMillis() >= SATURATED_WAIT_MILLIS) {
                saturatedMillis.merge(group, length, Long::sum);
            } else {
                saturatedMillis.remove(group);
            }
        });

        intervals.add(new Interval(endMillis, groups, ResourceSampler.busiest(resources, RESOURCES_MAX)));
        // The margin allows for late ticks.
        intervals.removeIf(interval -> nowMillis - interval.startMillis() > WINDOW_MILLIS + INTERVAL_MILLIS / 2);
        endMillis = nowMillis;
    }

    private static void addAll(Map<Resource, Long> sums, Map<Resource, Long> counts) {
        counts.forEach((resource, count) -> sums.merge(resource, count, Long::sum));
    }

    /**
     * Returns the sums of the completed intervals.
     *
     * @param leaderTerms for each group to report, the term in which this node leads it, or 0
     */
    public synchronized NodeLoad load(String node, Map<String, Long> leaderTerms) {
        var counts = new HashMap<String, Counts>();
        var resources = new HashMap<Resource, Long>();
        for (var interval : intervals) {
            interval.groups().forEach((group, more) -> counts.merge(group, more, Counts::plus));
            addAll(resources, interval.resources());
        }
        var groups = new ArrayList<NodeLoad.GroupCounts>();
        leaderTerms.forEach((group, term) -> groups.add(new NodeLoad.GroupCounts(
                group, term, counts.getOrDefault(group, Counts.ZERO), saturatedMillis.getOrDefault(group, 0L))));
        var busiest = ResourceSampler.busiest(resources, RESOURCES_MAX).entrySet().stream()
                .map(entry -> new NodeLoad.ResourceCount(entry.getKey(), entry.getValue()))
                .toList();
        return new NodeLoad(
                node, intervals.isEmpty() ? 0 : endMillis - intervals.getFirst().startMillis(), groups, busiest);
    }
}

package io.holdfast.raft;

import io.holdfast.cluster.NodeFigures;
import io.holdfast.raft.group.DiskLimit;
import io.holdfast.raft.membership.ClusterConflicts;
import io.holdfast.raft.membership.ClusterViews;
import java.lang.management.ManagementFactory;
import java.util.function.Supplier;

/**
 * Collects the statistics that this node reports to the others.
 *
 * @param version empty if it is unknown
 */
record LocalNodeFigures(
        String version, NodeFigures.Settings settings, DiskLimit disk, ClusterViews views, ClusterConflicts conflicts)
        implements Supplier<NodeFigures> {

    @Override
    public NodeFigures get() {
        var heap = Runtime.getRuntime();
        long free = disk.freeBytes();
        long total = disk.totalBytes();
        return new NodeFigures(
                version,
                ManagementFactory.getRuntimeMXBean().getUptime(),
                heap.totalMemory() - heap.freeMemory(),
                heap.maxMemory(),
                free == Long.MAX_VALUE ? NodeFigures.UNKNOWN : free,
                total == 0 ? NodeFigures.UNKNOWN : total,
                NodeFigures.lags(views.groups()),
                settings.with(conflicts.errors().stream()));
    }
}

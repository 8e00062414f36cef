package io.holdfast.raft;

import io.holdfast.cluster.NodeFigures;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.raft.group.DiskLimit;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Collects the statistics that this node reports to the others. */
final class LocalNodeFigures implements Supplier<NodeFigures> {

    private final DiskLimit disk;
    private final Supplier<List<RaftGroupView>> groups;
    private volatile String version = "";
    private volatile Supplier<NodeFigures.@Nullable Settings> settings = () -> null;

    LocalNodeFigures(DiskLimit disk, Supplier<List<RaftGroupView>> groups) {
        this.disk = disk;
        this.groups = groups;
    }

    /** Sets the version to report, if it is known; must be called before the node starts. */
    void version(@Nullable String text) {
        version = text == null ? "" : text;
    }

    /** Sets where the settings to report come from; must be called before the node starts. */
    void settings(Supplier<NodeFigures.@Nullable Settings> source) {
        settings = source;
    }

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
                NodeFigures.lags(groups.get()),
                settings.get());
    }
}

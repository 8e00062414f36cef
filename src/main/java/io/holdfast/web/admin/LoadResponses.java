package io.holdfast.web.admin;

import io.holdfast.cluster.load.LoadReport;
import io.holdfast.cluster.load.NodeLoad.Resource;
import io.holdfast.core.ResourceCounter.Kind;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The JSON representations of the load report. */
final class LoadResponses {

    private LoadResponses() {}

    @Schema(name = "ClusterLoad")
    record LoadView(
            @Schema(
                    description =
                            "The period that the rates cover: about a minute, or less after the cluster has started")
            long windowMillis,

            List<GroupLoadView> groups,

            @Schema(description = "The most read cache entries, including misses and hits in the copies of nodes")
            List<KeyLoadView> readKeys,

            List<KeyLoadView> writtenKeys,
            List<QueueLoadView> queues,
            List<LockLoadView> locks,

            @Schema(description = "Nodes whose requests are not included")
            List<MissingLoadView> missing) {

        static LoadView of(LoadReport report) {
            return new LoadView(
                    report.windowMillis(),
                    report.groups().stream().map(GroupLoadView::of).toList(),
                    busiest(report, Kind.READ_KEY, KeyLoadView::of),
                    busiest(report, Kind.WRITTEN_KEY, KeyLoadView::of),
                    busiest(report, Kind.QUEUE, (queue, rate) -> new QueueLoadView(queue.name(), rate)),
                    busiest(report, Kind.LOCK, (lock, rate) -> new LockLoadView(lock.name(), rate)),
                    report.missing().entrySet().stream()
                            .map(node -> new MissingLoadView(node.getKey(), node.getValue()))
                            .toList());
        }
    }

    @Schema(name = "GroupLoad")
    record GroupLoadView(
            String group,

            @Schema(description = "Null if none of the nodes that answered leads the group") @Nullable
            String leader,

            @Schema(description = "The sum of writes and reads")
            double requestsPerSecond,

            @Schema(description = "Commands proposed to the log")
            double writesPerSecond,

            @Schema(description = "Reads that the leader confirmed")
            double readsPerSecond,

            @Schema(description = "The size of the commands")
            double bytesPerSecond,

            @Schema(description = "The mean time that a write was queued for the log")
            double waitMillis,

            @Schema(description = "How long that time has been 50 ms or more without interruption; otherwise 0")
            long saturatedMillis) {

        static GroupLoadView of(LoadReport.GroupLoad load) {
            return new GroupLoadView(
                    load.group(),
                    load.leader(),
                    rounded(load.requestsPerSecond()),
                    rounded(load.writesPerSecond()),
                    rounded(load.readsPerSecond()),
                    rounded(load.bytesPerSecond()),
                    rounded(load.waitMillis()),
                    load.saturatedMillis());
        }
    }

    @Schema(name = "KeyLoad")
    record KeyLoadView(String cache, String key, double requestsPerSecond) {

        static KeyLoadView of(Resource entry, double rate) {
            return new KeyLoadView(entry.name(), entry.key(), rate);
        }
    }

    @Schema(name = "QueueLoad")
    record QueueLoadView(String queue, double requestsPerSecond) {}

    @Schema(name = "LockLoad")
    record LockLoadView(String lock, double requestsPerSecond) {}

    @Schema(name = "MissingLoad")
    record MissingLoadView(String node, LoadReport.Absence reason) {}

    private static <V> List<V> busiest(LoadReport report, Kind kind, BiFunction<Resource, Double, V> view) {
        return report.resources().entrySet().stream()
                .filter(entry -> entry.getKey().kind() == kind)
                .map(entry -> view.apply(entry.getKey(), rounded(entry.getValue())))
                .toList();
    }

    private static double rounded(double value) {
        return Math.rint(value * 100) / 100;
    }
}

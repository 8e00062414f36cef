package io.holdfast.raft.health;

import com.sun.management.OperatingSystemMXBean;
import io.holdfast.cluster.ClusterNode;
import io.holdfast.concurrent.Saturation;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.peer.LinkReport;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.RoundTrips;
import io.holdfast.raft.peer.ServiceReport;
import io.holdfast.raft.peer.ServiceReport.ProbeResult;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.ratis.server.raftlog.RaftLog;

/** Produces this node's {@link ServiceReport}. Used by one thread, four times a second, and never blocks. */
final class ServiceMeasurement {

    private static final long WARM_UP_MILLIS = 20_000;

    /** After a longer step, threads are waiting because the process was paused or throttled, not because of load. */
    private static final long PUNCTUAL_STEP_MILLIS = 350;

    /** A process is repeatedly paused if this many of the last 8 checks were late. */
    private static final int LATE_CHECKS = 6;

    /** A node is busy if it was saturated in this many of the last 32 checks. */
    private static final int SATURATED_CHECKS = 8;

    /** A saturated node that gets less than this share of one processor is starved rather than busy. */
    private static final double BUSY_CPU_SHARE = 0.15;

    private static final OperatingSystemMXBean SYSTEM =
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

    /** A node whose report is older has missed a round of greetings, and may be paused. */
    private static final long FRESH_MILLIS = 1_500;

    private final NodeHealth.Sensors sensors;
    private final PeerDirectory directory;
    private final RoundTrips roundTrips;
    private final DiskLatency disk = new DiskLatency();
    private final Map<ClusterNode, ProbeSeries> series = new HashMap<>();
    private final Map<String, Long> exceededIndexes = new HashMap<>();
    private List<ProbeResult> results = List.of();
    private long syncMillis = -1;
    private long uptimeMillis;
    private long portWaitMillis;
    private long stallMillis;
    private int saturatedChecks;
    private int lateChecks;
    private long cpuNanos = SYSTEM.getProcessCpuTime();
    private long roundNanos = System.nanoTime();
    private double cpuShare;

    ServiceMeasurement(NodeHealth.Sensors sensors, PeerDirectory directory, RoundTrips roundTrips) {
        this.sensors = sensors;
        this.directory = directory;
        this.roundTrips = roundTrips;
    }

    void check(List<LocalGroup> groups, long stepMillis) {
        uptimeMillis += stepMillis;
        boolean isLate = stepMillis >= PUNCTUAL_STEP_MILLIS;
        lateChecks = ((lateChecks << 1) | (isLate ? 1 : 0)) & 0xFF;
        saturatedChecks = (saturatedChecks << 1) | (!isLate && Saturation.isSaturated() ? 1 : 0);
        portWaitMillis = sensors.isPortWaiting().getAsBoolean() ? portWaitMillis + stepMillis : 0;
        var waiting = groups.stream().flatMap(this::waitingPosition).toList();
        long waitedMillis = disk.stallMillis(waiting, stepMillis);
        stallMillis = groups.stream().anyMatch(group -> group.division() != null) ? waitedMillis : -1;
    }

    ServiceReport report() {
        return new ServiceReport(
                isBusy(),
                uptimeMillis >= WARM_UP_MILLIS && Integer.bitCount(lateChecks) >= LATE_CHECKS,
                sensors.probe().forwardsRequests(),
                portWaitMillis,
                stallMillis,
                disk.recentStallMillis(),
                syncMillis,
                sensors.audit().failure(),
                results);
    }

    private Stream<DiskLatency.Position> waitingPosition(LocalGroup group) {
        var here = group.division();
        if (here == null || !here.getInfo().getLifeCycleState().isRunning()) {
            return Stream.empty();
        }
        // A replica that stops applying its committed entries waits for its store, unless it is loading a snapshot.
        if (group.isApplyStalled()
                && group.state().index() < here.getRaftLog().getLastCommittedIndex()
                && here.getStateMachine().getLifeCycleState().isRunning()) {
            return Stream.of(
                    new DiskLatency.Position(group.name(), group.state().index()));
        }
        long flushed = here.getRaftLog().getFlushIndex();
        return hasEntriesAfter(flushed, group.name(), here.getRaftLog())
                ? Stream.of(new DiskLatency.Position(group.name(), flushed))
                : Stream.empty();
    }

    /**
     * Reading the last entry takes the log's lock, which Ratis holds once a stall has filled its queue of writes. The
     * result is therefore remembered for a committed index, since entries after it can only be replaced by others.
     */
    boolean hasEntriesAfter(long index, String group, RaftLog log) {
        if (Long.valueOf(index).equals(exceededIndexes.get(group))) {
            return true;
        }
        boolean isCommitted = index <= log.getLastCommittedIndex();
        var last = log.getLastEntryTermIndex();
        boolean isExceeded = last != null && index < last.getIndex();
        exceededIndexes.compute(group, (_, _) -> isExceeded && isCommitted ? index : null);
        return isExceeded;
    }

    /**
     * Takes the samples that are due once a second.
     *
     * @param unreached the nodes that answer no pings, which the rule for blocked links handles
     */
    void round(List<LinkReport> targets, List<String> unreached, long nowMillis) {
        sampleCpu();
        syncMillis = disk.syncMillis(sensors.syncs().totals(), nowMillis);
        // A series outlasts missing reports, which are frequent while packets are lost.
        series.keySet().retainAll(directory.others());
        var nextResults = new ArrayList<ProbeResult>();
        for (var report : targets) {
            var node = directory.node(report.node());
            // Behind a shared URL, any node may answer.
            if (node == null
                    || report.service() == null
                    || node.forward().equals(directory.self().forward())) {
                // A restarting node has no report, and must not inherit the results of its previous process.
                series.remove(node);
                continue;
            }
            var known = series.get(node);
            if (known == null) {
                series.put(node, new ProbeSeries(sensors.probe(), node));
            } else {
                long expectedMillis = isBusy() || report.service().isBusy()
                        ? Long.MAX_VALUE
                        : 2 * roundTrips.to(node.address()).toMillis();
                nextResults.add(known.round(
                        report.ageMillis() <= FRESH_MILLIS && !unreached.contains(node.node()), expectedMillis));
            }
        }

        results = nextResults;
    }

    /** Updates a moving average over about four rounds. */
    private void sampleCpu() {
        long cpu = SYSTEM.getProcessCpuTime();
        long now = System.nanoTime();
        cpuShare += ((double) (cpu - cpuNanos) / Math.max(1, now - roundNanos) - cpuShare) / 4;
        cpuNanos = cpu;
        roundNanos = now;
    }

    private boolean isBusy() {
        return uptimeMillis < WARM_UP_MILLIS
                || (Integer.bitCount(saturatedChecks) >= SATURATED_CHECKS && cpuShare >= BUSY_CPU_SHARE);
    }
}

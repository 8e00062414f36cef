package io.holdfast.raft.health;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.concurrent.PlatformThreads;
import io.holdfast.concurrent.Saturation;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.peer.LinkReport;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.RoundTrips;
import io.holdfast.raft.peer.ServiceReport;
import io.holdfast.raft.peer.ServiceReport.Cpu;
import io.holdfast.raft.peer.ServiceReport.ProbeResult;
import io.holdfast.raft.peer.ServiceReport.Threads;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.server.raftlog.RaftLog;

/** Produces this node's {@link ServiceReport}. Used by one thread, four times a second, and never blocks. */
final class ServiceMeasurement {

    private static final long WARM_UP_MILLIS = 20_000;

    private static final long BACKLOG_WAIT_MILLIS = 1_000;

    /** Longer than other nodes keep reporting a dropped connection. */
    private static final long BACKLOG_MEMORY_MILLIS = 10_000;

    /** A node whose report is older has missed a round of greetings, and may be paused. */
    static final long FRESH_MILLIS = 1_500;

    private final NodeHealth.Sensors sensors;
    private final PeerDirectory directory;
    private final RoundTrips roundTrips;
    private final DiskLatency disk = new DiskLatency();
    private final CpuSupply supply = new CpuSupply(new CpuBenchmark()::percent);
    private final Map<ClusterNode, ProbeSeries> series = new HashMap<>();
    private final Map<String, Long> exceededIndexes = new HashMap<>();
    private List<ProbeResult> results = List.of();
    private long syncMillis = -1;
    private long fastestSyncMillis = -1;
    private long uptimeMillis;
    private long portWaitMillis;
    private long backlogUntilMillis;
    private long stallMillis;
    private long cpuNanos = CpuBenchmark.processCpuNanos();
    private long sampledNanos = System.nanoTime();
    private Cpu cpu = Cpu.UNKNOWN;
    private Threads threads = Threads.AVAILABLE;

    ServiceMeasurement(NodeHealth.Sensors sensors, PeerDirectory directory, RoundTrips roundTrips) {
        this.sensors = sensors;
        this.directory = directory;
        this.roundTrips = roundTrips;
    }

    /** @param others the reports of the other running nodes */
    void check(List<LocalGroup> groups, Collection<ServiceReport> others, long stepMillis) {
        uptimeMillis += stepMillis;
        sampleCpu(others);
        portWaitMillis = sensors.isPortWaiting().getAsBoolean() ? portWaitMillis + stepMillis : 0;
        if (portWaitMillis >= BACKLOG_WAIT_MILLIS) {
            backlogUntilMillis = uptimeMillis + BACKLOG_MEMORY_MILLIS;
        }
        var waiting = groups.stream().flatMap(this::waitingPosition).toList();
        long waitedMillis = disk.stallMillis(waiting, stepMillis);
        stallMillis = groups.stream().anyMatch(group -> group.division() != null) ? waitedMillis : -1;
        if (cpu.isShort()) {
            disk.discardLatest(sensors.syncs().totals());
        }
    }

    ServiceReport report() {
        return new ServiceReport(
                isCold(),
                !isCold() && supply.isPaused(),
                cpu,
                threads,
                sensors.probe().forwardsRequests(),
                portWaitMillis,
                uptimeMillis < backlogUntilMillis,
                stallMillis,
                disk.recentStallMillis(),
                syncMillis,
                fastestSyncMillis,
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
    void round(List<LinkReport> targets, List<String> unreached, boolean hasLostThread, long nowMillis) {
        if (PlatformThreads.areExhausted()) {
            threads = Threads.EXHAUSTED;
        } else {
            threads = hasLostThread ? Threads.LOST : Threads.AVAILABLE;
        }
        var own = report();
        syncMillis = disk.syncMillis(sensors.syncs().totals(), nowMillis);
        fastestSyncMillis = disk.fastestSyncMillis(sensors.syncs(), nowMillis);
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
                long expectedMillis = own.isBusy() || report.service().isBusy()
                        ? Long.MAX_VALUE
                        : 2 * roundTrips.to(node.address()).toMillis();
                nextResults.add(known.round(
                        report.ageMillis() <= FRESH_MILLIS && !unreached.contains(node.node()), expectedMillis));
            }
        }

        results = nextResults;
    }

    private void sampleCpu(Collection<ServiceReport> others) {
        long used = CpuBenchmark.processCpuNanos();
        long now = System.nanoTime();
        supply.record(new CpuSupply.Step(
                TimeUnit.NANOSECONDS.toMillis(now - sampledNanos),
                TimeUnit.NANOSECONDS.toMillis(used - cpuNanos),
                Saturation.isSaturated()));
        cpuNanos = used;
        sampledNanos = now;
        // A node without replicas cannot lead, however much CPU time it has.
        cpu = supply.compare(others.stream()
                .filter(other -> other.stallMillis() >= 0)
                .map(ServiceReport::cpu)
                .toList());
    }

    private boolean isCold() {
        return uptimeMillis < WARM_UP_MILLIS;
    }
}

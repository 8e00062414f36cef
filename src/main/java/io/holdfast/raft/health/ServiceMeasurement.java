package io.holdfast.raft.health;

import com.sun.management.OperatingSystemMXBean;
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
import io.holdfast.raft.peer.ServiceReport.Requests;
import io.holdfast.raft.peer.ServiceReport.Threads;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Produces this node's {@link ServiceReport}. Used by one thread, and never blocks. */
final class ServiceMeasurement {

    static final long CHECK_MILLIS = 250;
    static final long ROUND_MILLIS = 1_000;

    /** For how long a start, a saturation or a full backlog excuses a node: until no measurement is affected any more. */
    static final long SETTLING_MILLIS = 20_000;

    /** A node whose report is older has missed a round of greetings, and may be paused. */
    static final long FRESH_MILLIS = 1_500;

    private static final OperatingSystemMXBean SYSTEM =
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

    private final NodeHealth.Sensors sensors;
    private final PeerDirectory directory;
    private final RoundTrips roundTrips;
    private final DiskLatency disk = new DiskLatency();
    private final CpuSupply supply = new CpuSupply();
    private final RequestComparison comparison = new RequestComparison();
    private final Map<ClusterNode, ProbeSeries> series = new HashMap<>();
    private List<ProbeResult> results = List.of();
    private @Nullable Requests requests;
    private long syncMillis = -1;
    private long uptimeMillis;
    private long portWaitMillis;
    private long backlogUntilMillis;
    private long stallMillis;
    private long cpuNanos = SYSTEM.getProcessCpuTime();
    private Cpu cpu = Cpu.UNKNOWN;
    private Threads threads = Threads.AVAILABLE;

    ServiceMeasurement(NodeHealth.Sensors sensors, PeerDirectory directory, RoundTrips roundTrips) {
        this.sensors = sensors;
        this.directory = directory;
        this.roundTrips = roundTrips;
    }

    /** @param stepMillis the elapsed time without any pause of the whole process */
    void check(List<LocalGroup> groups, long elapsedMillis, long stepMillis) {
        uptimeMillis += stepMillis;
        long usedNanos = SYSTEM.getProcessCpuTime() - cpuNanos;
        cpuNanos += usedNanos;
        cpu = supply.check(elapsedMillis, TimeUnit.NANOSECONDS.toMillis(usedNanos), Saturation.isSaturated());
        portWaitMillis = sensors.isPortWaiting().getAsBoolean() ? portWaitMillis + stepMillis : 0;
        if (portWaitMillis >= SessionExtension.BACKLOG_MILLIS) {
            backlogUntilMillis = uptimeMillis + SETTLING_MILLIS;
        }
        stallMillis = disk.stallMillis(groups, stepMillis);
    }

    ServiceReport report() {
        return new ServiceReport(
                isCold(),
                false,
                cpu,
                threads,
                sensors.probe().forwardsRequests(),
                portWaitMillis,
                uptimeMillis < backlogUntilMillis,
                stallMillis,
                disk.recentStallMillis(),
                syncMillis,
                -1,
                sensors.audit().failure(),
                results,
                requests);
    }

    /** Takes the samples of this node that are due in each round. */
    void sample(Collection<ServiceReport> others, boolean hasLostThread, long nowMillis) {
        if (PlatformThreads.areExhausted()) {
            threads = Threads.EXHAUSTED;
        } else {
            threads = hasLostThread ? Threads.LOST : Threads.AVAILABLE;
        }
        syncMillis = disk.syncMillis(sensors.syncs().totals(), nowMillis);
        var servedElsewhere = new HashSet<String>();
        others.forEach(other -> servedElsewhere.addAll(other.servedKinds()));
        var own = sensors.outcomes().take();
        requests = new Requests(own.served(), comparison.round(own, servedElsewhere));
    }

    /** @param unreached the nodes that answer no pings, which the rule for blocked links handles */
    void probe(List<LinkReport> targets, List<String> unreached) {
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
                long expectedMillis = isCold() || report.service().isCold()
                        ? Long.MAX_VALUE
                        : 2 * roundTrips.to(node.address()).toMillis();
                nextResults.add(known.round(
                        report.ageMillis() <= FRESH_MILLIS && !unreached.contains(node.node()), expectedMillis));
            }
        }
        results = nextResults;
    }

    private boolean isCold() {
        return uptimeMillis < SETTLING_MILLIS;
    }
}

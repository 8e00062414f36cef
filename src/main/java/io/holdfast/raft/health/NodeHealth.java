package io.holdfast.raft.health;

import io.holdfast.cluster.AuditStatus;
import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.NodeProbe;
import io.holdfast.cluster.RequestOutcomes;
import io.holdfast.cluster.Symptom.Cause;
import io.holdfast.concurrent.PlatformThreads;
import io.holdfast.diagnosis.Finding;
import io.holdfast.raft.config.HealthProperties.ImpairmentAction;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalNode;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.membership.LeadershipTransfer;
import io.holdfast.raft.membership.LeadershipTransfer.Outcome;
import io.holdfast.raft.membership.LinkSurvey;
import io.holdfast.raft.membership.SuccessorSelection;
import io.holdfast.raft.peer.LinkReport;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.RoundTrips;
import io.holdfast.raft.peer.ServiceReport;
import io.holdfast.raft.peer.ServiceReport.Threads;
import io.holdfast.raft.plan.TransferReason;
import io.holdfast.raft.storage.SyncTimer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the verdict on each node, from which this node's leadership, readiness and findings follow. */
public final class NodeHealth {

    private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.story");

    /** @param isPortWaiting whether this node's connection to its own HTTP port is unanswered; must not block */
    public record Sensors(
            BooleanSupplier isPortWaiting,
            NodeProbe probe,
            AuditStatus audit,
            SyncTimer syncs,
            RequestOutcomes outcomes) {}

    private final String self;
    private final PeerDirectory directory;
    private final RoundTrips roundTrips;
    private final LocalNode local;
    private final LinkSurvey links;
    private final NodeRegistry nodeRegistry;
    private final SuccessorSelection successors;
    private final LeadershipTransfer transfer;
    private final HandoverPolicy handover;
    private final RestartPolicy restart = new RestartPolicy();
    private final SessionExtension extension = new SessionExtension();
    private final SlownessMemory slowness = new SlownessMemory();

    /** The groups in which this node has stepped down during its impairment. If it is elected again, that did not help. */
    private final Set<String> abandonedGroups = ConcurrentHashMap.newKeySet();

    /** The last verdicts of the nodes that have exited for lack of threads, which are the cause of their absence. */
    private final Map<String, Impairment> exited = new ConcurrentHashMap<>();

    private volatile boolean isExitDue;
    private volatile @Nullable ServiceMeasurement measurement;
    private volatile ImpairmentAction action = ImpairmentAction.ACT;
    private volatile Map<String, Impairment> verdicts = Map.of();
    private volatile Map<String, ServiceReport> reports = Map.of();
    private long checkedMillis;

    public NodeHealth(
            PeerDirectory directory,
            RoundTrips roundTrips,
            LocalNode local,
            LinkSurvey links,
            NodeRegistry nodeRegistry,
            SuccessorSelection successors,
            LeadershipTransfer transfer,
            HandoverPolicy handover) {
        this.self = directory.self().node();
        this.directory = directory;
        this.roundTrips = roundTrips;
        this.local = local;
        this.links = links;
        this.nodeRegistry = nodeRegistry;
        this.successors = successors;
        this.transfer = transfer;
        this.handover = handover;
    }

    /** Starts to measure, and to be probed. Called once the web server is running. */
    public void start(Sensors sensors, ImpairmentAction action) {
        this.action = action;
        measurement = new ServiceMeasurement(sensors, directory, roundTrips);
    }

    public void stop() {
        measurement = null;
    }

    /** Evaluates the last probes, and sends the next. Called every second, by the thread that calls {@link #check}. */
    public void probe(long nowMillis) {
        var measuring = measurement;
        var ratis = local.server();
        if (measuring != null && ratis != null) {
            var running = links.reports(nowMillis);
            measuring.sample(links.serviceReports().values(), ratis.hasLostThread(), nowMillis);
            measuring.probe(probeTargets(running), running.getFirst().unreached());
            links.publish(measuring.report());
        }
    }

    /** Called four times a second by one thread, with a monotonic time. */
    public void check(@Nullable ClusterNode leader, long nowMillis) {
        long elapsedMillis = checkedMillis == 0 ? 0 : nowMillis - checkedMillis;
        // A longer time is a pause of the whole process, and counts towards no wait.
        long stepMillis = Math.min(elapsedMillis, 2 * ServiceMeasurement.CHECK_MILLIS);
        checkedMillis = nowMillis;
        var measuring = measurement;
        if (measuring == null) {
            links.publish(null);
            return;
        }
        var groups = local.groups();
        measuring.check(groups, elapsedMillis, stepMillis);
        var own = measuring.report();
        links.publish(own);
        var all = links.serviceReports();
        all.put(self, own);
        rememberExits(all.keySet());
        if (!verdicts.isEmpty() || !all.equals(reports)) {
            reports = all;
            var found = ImpairmentRule.judge(all, placement(groups), leader == null ? null : leader.node());
            update(slowness.extend(found, directory.others().size() + 1, nowMillis));
        }

        var led = groups.stream().filter(LocalGroup::leads).toList();
        long extensionMillis = extension.next(own.portWaitMillis(), stepMillis);
        led.forEach(group -> group.leaderTasks().extendSessions(extensionMillis));
        var verdict = binding().get(self);
        boolean isOfferDue = handover.tick(verdict != null, elapsedMillis, own.isCold(), nowMillis);
        if (verdict != null && own.threads() != Threads.AVAILABLE) {
            isExitDue = restart.tick(members(groups), links.reports(nowMillis), verdicts.keySet(), stepMillis);
            return;
        }
        restart.reset();
        isExitDue = false;
        if (verdict != null && isOfferDue) {
            led.forEach(group -> handOver(group, verdict.cause().isSlowness()));
        }
    }

    /** The verdicts on which this node acts. */
    private Map<String, Impairment> binding() {
        return action == ImpairmentAction.ACT ? verdicts : Map.of();
    }

    private void rememberExits(Set<String> running) {
        verdicts.forEach((node, verdict) -> {
            if (verdict.cause() == Cause.THREADS && !running.contains(node)) {
                exited.put(node, verdict);
            }
        });
        exited.keySet().removeIf(node -> running.contains(node) || directory.node(node) == null);
    }

    /** The members of all groups: as assigned, and as this node's replicas have them, which differs during a change. */
    private List<List<String>> placement(List<LocalGroup> groups) {
        var placement = new ArrayList<>(members(groups));
        placement.add(voters());
        placement.addAll(nodeRegistry.assignedNodes().values());
        return placement;
    }

    private List<String> voters() {
        return nodeRegistry.currentVoters().stream().map(PeerDirectory::nodeOf).toList();
    }

    private static List<List<String>> members(List<LocalGroup> groups) {
        return groups.stream()
                .map(LocalGroup::division)
                .filter(Objects::nonNull)
                .map(here -> here.getRaftConf().getCurrentPeers().stream()
                        .map(peer -> PeerDirectory.nodeOf(peer.getId().toString()))
                        .toList())
                .filter(members -> !members.isEmpty())
                .toList();
    }

    /** Only pairs that include a voter are probed, so that the cost is linear in the number of nodes. */
    private List<LinkReport> probeTargets(List<LinkReport> running) {
        var voters = voters();
        return running.stream()
                .filter(report ->
                        !report.node().equals(self) && (voters.contains(self) || voters.contains(report.node())))
                .toList();
    }

    private void update(Map<String, Impairment> found) {
        var before = verdicts.get(self);
        var own = found.get(self);
        verdicts = found;
        links.markImpaired(binding().keySet());
        if (own != null && (before == null || before.cause() != own.cause())) {
            LOG.warn("service=IMPAIRED cause={}: {}", own.cause(), own.describe(self));
        } else if (own == null && before != null) {
            abandonedGroups.clear();
            LOG.info("service=NORMAL was=IMPAIRED");
        }
    }

    private void handOver(LocalGroup group, boolean isSlow) {
        // Slowness that follows the leadership thus goes round the cluster only once.
        boolean needsTrust = isSlow && handover.hasRelapsed();
        Predicate<String> isFit = node -> !verdicts.containsKey(node) && !(needsTrust && successors.isLastChoice(node));
        var reason = isSlow ? TransferReason.SLOW_SERVICE : TransferReason.FAILED_SERVICE;
        var unused = transfer.start(group, reason, peer -> isFit.test(PeerDirectory.nodeOf(peer)))
                .thenAccept(outcome -> {
                    if (outcome == Outcome.TRANSFERRED || outcome == Outcome.FAILED) {
                        handover.onAttempt();
                    }
                    if (outcome == Outcome.FAILED
                            && successors.hasElectableSuccessor(group)
                            && abandonedGroups.add(group.name())) {
                        PlatformThreads.start("step-down", () -> stepDown(group));
                    }
                });
    }

    /** A transfer needs a new connection, which a node cannot open with an expired certificate or without descriptors. */
    private void stepDown(LocalGroup group) {
        try {
            Objects.requireNonNull(local.server()).stepDown(group.id(), LeadershipTransfer.TRANSFER_MILLIS);
            LOG.warn("leadership group={} is given up, because it cannot be handed over", group.name());
        } catch (RuntimeException e) {
            if (group.leads()) {
                LOG.warn("leadership group={} could not be given up: {}", group.name(), e.getMessage());
            }
        }
    }

    /** See {@link RestartPolicy}. */
    public boolean isExitDue() {
        return isExitDue;
    }

    public boolean respondsSlowly() {
        var own = binding().get(self);
        return own != null && own.cause() == Cause.SLOW_RESPONSES;
    }

    /** Why an impairment makes this node unready; null if none does. */
    public @Nullable String unreadiness() {
        var own = binding().get(self);
        return own != null && own.isUnready() ? own.describe(self) : null;
    }

    /** Includes the other nodes, because an impaired one may be unable to report on itself. */
    public List<Finding> findings() {
        var all = new TreeMap<>(exited);
        all.putAll(verdicts);
        var findings = new ArrayList<Finding>();
        all.forEach((node, verdict) -> findings.add(verdict.finding(node)));
        reports.forEach((node, report) -> {
            if (!all.containsKey(node)) {
                CpuSupply.finding(node, report.cpu()).ifPresent(findings::add);
            }
        });
        return findings;
    }
}

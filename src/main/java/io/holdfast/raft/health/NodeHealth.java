package io.holdfast.raft.health;

import io.holdfast.cluster.AuditStatus;
import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.FeatureLevel;
import io.holdfast.cluster.NodeProbe;
import io.holdfast.cluster.Symptom.Cause;
import io.holdfast.concurrent.PlatformThreads;
import io.holdfast.core.FeatureBound;
import io.holdfast.diagnosis.Finding;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalNode;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.group.ReplicationWatchdog;
import io.holdfast.raft.membership.LeadershipTransfer;
import io.holdfast.raft.membership.LinkSurvey;
import io.holdfast.raft.membership.SuccessorSelection;
import io.holdfast.raft.peer.LinkReport;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.RoundTrips;
import io.holdfast.raft.peer.ServiceReport;
import io.holdfast.raft.peer.ServiceReport.Threads;
import io.holdfast.raft.plan.TransferReason;
import io.holdfast.raft.ratis.PeerContacts;
import io.holdfast.raft.storage.SyncTimer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the verdict on each node, from which this node's leadership, readiness and findings follow. */
public final class NodeHealth {

    /** A longer time between two checks is a pause of the whole process, and does not count. */
    private static final long STEP_MILLIS_MAX = 500;

    private static final long STEP_DOWN_MILLIS = 2_000;

    private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.story");

    /** @param isPortWaiting whether this node's connection to its own HTTP port is unanswered; must not block */
    public record Sensors(BooleanSupplier isPortWaiting, NodeProbe probe, AuditStatus audit, SyncTimer syncs) {}

    private record Evidence(
            Map<String, ServiceReport> reports, @Nullable String leader) {}

    private final String self;
    private final PeerDirectory directory;
    private final RoundTrips roundTrips;
    private final LocalNode local;
    private final LinkSurvey links;
    private final FeatureLevel features;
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
    private volatile Map<String, Impairment> verdicts = Map.of();
    private long checkedMillis = Long.MIN_VALUE / 2;
    private @Nullable Evidence judged;

    public NodeHealth(
            PeerDirectory directory,
            RoundTrips roundTrips,
            LocalNode local,
            LinkSurvey links,
            FeatureLevel features,
            NodeRegistry nodeRegistry,
            SuccessorSelection successors,
            LeadershipTransfer transfer,
            HandoverPolicy handover) {
        this.self = directory.self().node();
        this.directory = directory;
        this.roundTrips = roundTrips;
        this.local = local;
        this.links = links;
        this.features = features;
        this.nodeRegistry = nodeRegistry;
        this.successors = successors;
        this.transfer = transfer;
        this.handover = handover;
    }

    /** Starts to measure, and to be probed. Called once the web server is running. */
    public void start(Sensors sensors) {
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
            measuring.round(probeTargets(running), running.getFirst().unreached(), ratis.hasLostThread(), nowMillis);
            publish(measuring.report());
        }
    }

    private void publish(ServiceReport own) {
        links.publish(features.agreed() >= FeatureBound.SERVICE_REPORTS ? own : null);
    }

    /** Called four times a second by one thread, with a monotonic time. */
    public void check(@Nullable ClusterNode leader, long nowMillis) {
        long stepMillis = Math.min(nowMillis - checkedMillis, STEP_MILLIS_MAX);
        checkedMillis = nowMillis;
        var measuring = measurement;
        if (measuring == null) {
            links.publish(null);
            return;
        }
        var groups = local.groups();
        var reports = links.serviceReports();
        measuring.check(groups, reports.values(), stepMillis);
        var own = measuring.report();
        publish(own);
        reports.put(self, own);
        rememberExits(reports.keySet());
        var evidence = new Evidence(reports, leader == null ? null : leader.node());
        if (!verdicts.isEmpty() || !evidence.equals(judged)) {
            judged = evidence;
            var found = ImpairmentRule.judge(evidence.reports(), placement(groups), evidence.leader());
            update(slowness.extend(found, directory.others().size() + 1, nowMillis));
        }

        var led = groups.stream().filter(LocalGroup::leads).toList();
        long extensionMillis = extension.next(own.portWaitMillis(), stepMillis);
        led.forEach(group -> group.leaderTasks().extendSessions(extensionMillis));
        boolean hasThreads = own.threads() == Threads.AVAILABLE;
        if (handover.tick(verdicts, hasThreads ? led.size() : 0, nowMillis)) {
            led.forEach(group -> handOver(group, measuring, own.isPaused() || own.isStarved()));
        }
        if (hasThreads) {
            restart.reset();
        }
        isExitDue =
                !hasThreads && restart.tick(members(groups), links.reports(nowMillis), verdicts.keySet(), stepMillis);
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
        links.markSlow(found.entrySet().stream()
                .filter(verdict -> verdict.getValue().isLate())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet()));
        if (own != null && (before == null || before.cause() != own.cause())) {
            LOG.warn("service=IMPAIRED cause={}: {}", own.cause(), own.describe(self));
        } else if (own == null && before != null) {
            abandonedGroups.clear();
            LOG.info("service=NORMAL was=IMPAIRED");
        }
    }

    private void handOver(LocalGroup group, ServiceMeasurement measuring, boolean lacksCpu) {
        if (lacksCpu && mayStepDown(group) && (!handover.isRecurrence() || successors.hasWillingSuccessor(group))) {
            stepDown(group);
            return;
        }
        var cause = Objects.requireNonNull(verdicts.get(self)).cause();
        // With a stalled disk, this node cannot store its vote for a successor.
        if (cause != Cause.STALLED_DISK || isMajorityAhead(group, measuring)) {
            var unused = transfer.start(
                            group, reasonFor(cause), peer -> !verdicts.containsKey(PeerDirectory.nodeOf(peer)))
                    .thenAccept(outcome -> {
                        if (outcome == LeadershipTransfer.Outcome.FAILED) {
                            handover.onFailure();
                            if (mayStepDown(group)) {
                                stepDown(group);
                            }
                        }
                    });
        }
    }

    private TransferReason reasonFor(Cause cause) {
        if (!cause.mayFollowLoad()) {
            return TransferReason.FAILED_SERVICE;
        }
        return handover.isRecurrence() ? TransferReason.RECURRING_SLOWNESS : TransferReason.SLOW_SERVICE;
    }

    private boolean mayStepDown(LocalGroup group) {
        return !abandonedGroups.contains(group.name()) && successors.hasElectableSuccessor(group);
    }

    /**
     * Lets the other members elect a leader. A transfer needs a new connection, which a node cannot open with an expired
     * certificate or without file descriptors, and which takes longer than an election
     * if its process is throttled or repeatedly paused.
     */
    private void stepDown(LocalGroup group) {
        abandonedGroups.add(group.name());
        PlatformThreads.start("step-down", () -> {
            try {
                Objects.requireNonNull(local.server()).stepDown(group.id(), STEP_DOWN_MILLIS);
                // Not earlier, because logging takes a throttled process hundreds of milliseconds.
                LOG.warn("leadership group={} is given up, because it cannot be handed over", group.name());
            } catch (RuntimeException e) {
                if (group.leads()) {
                    LOG.warn("leadership group={} could not be given up: {}", group.name(), e.getMessage());
                }
            }
        });
    }

    /** Whether a majority has stored the entry that this node is writing, if any, so that its disks are not stalled too. */
    private static boolean isMajorityAhead(LocalGroup group, ServiceMeasurement measuring) {
        var here = group.division();
        if (here == null) {
            return false;
        }
        long flushed = here.getRaftLog().getFlushIndex();
        long needed = measuring.hasEntriesAfter(flushed, group.name(), here.getRaftLog()) ? flushed + 1 : flushed;
        long ahead = PeerContacts.ofMembers(here).stream()
                .filter(contact ->
                        contact.millis() < ReplicationWatchdog.CONTACT_MILLIS_MAX && contact.matchIndex() >= needed)
                .count();
        return 2 * ahead > here.getRaftConf().getCurrentPeers().size();
    }

    /** See {@link RestartPolicy}. */
    public boolean isExitDue() {
        return isExitDue;
    }

    public boolean respondsSlowly() {
        var own = verdicts.get(self);
        return own != null && own.cause() == Cause.SLOW_RESPONSES;
    }

    /** Why an impairment makes this node unready; null if none does. */
    public @Nullable String unreadiness() {
        var own = verdicts.get(self);
        return own != null && own.isUnready() ? own.describe(self) : null;
    }

    /** Includes the other nodes, because an impaired one may be unable to report on itself. */
    public List<Finding> findings() {
        var all = new TreeMap<>(exited);
        all.putAll(verdicts);
        return all.entrySet().stream()
                .map(verdict -> verdict.getValue().finding(verdict.getKey()))
                .toList();
    }
}

package io.holdfast.raft;

import static io.holdfast.diagnosis.Phrases.duration;
import static io.holdfast.diagnosis.Phrases.size;

import io.holdfast.cluster.NodeFigures;
import io.holdfast.cluster.SurveyFindings;
import io.holdfast.cluster.UsageTally;
import io.holdfast.cluster.load.NodeLoad;
import io.holdfast.core.Limit;
import io.holdfast.core.LimitConsumer;
import io.holdfast.diagnosis.DiagnosisProperties;
import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.diagnosis.FindingSource;
import io.holdfast.diagnosis.FindingSubject;
import io.holdfast.raft.group.Abstention;
import io.holdfast.raft.group.DiskLimit;
import io.holdfast.raft.group.ElectionTuner;
import io.holdfast.raft.group.LocalNode;
import io.holdfast.raft.group.MemoryLimit;
import io.holdfast.raft.group.NodeState;
import io.holdfast.raft.group.PeerLoadSurvey;
import io.holdfast.raft.health.NodeHealth;
import io.holdfast.raft.membership.ClusterBootstrap;
import io.holdfast.raft.membership.ClusterConflicts;
import io.holdfast.raft.membership.ClusterViews;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.storage.DiskSpace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.springframework.util.StringUtils;

/** The findings about this node's membership, settings, replicas, disk and memory. */
record NodeFindings(
        LocalNode local,
        ClusterBootstrap bootstrap,
        ClusterConflicts conflicts,
        ElectionTuner electionTuner,
        NodeHealth health,
        ClusterViews views,
        PeerLoadSurvey load,
        DiskLimit disk,
        MemoryLimit memory,
        List<String> settingErrors,
        DiagnosisProperties thresholds)
        implements FindingSource {

    private static final long LAG_MAX = 1_000;
    private static final int DISK_FULL_FREE_PERCENT = 5;

    @Override
    public List<Finding> findings() {
        var node = local.identity().node();
        var findings = new ArrayList<>(conflicts.findings());
        if (local.abstention() instanceof Abstention abstention) {
            findings.add(abstention.finding(node));
        } else {
            ofState(node, local.state(), bootstrap.waitsFor()).ifPresent(findings::add);
        }
        findings.addAll(SurveyFindings.ofSettings(node, settingErrors));
        var advice = electionTuner.status().advice();
        if (advice != null) {
            findings.add(Finding.ofMessage(
                    FindingCode.ELECTION_TIMEOUT_UNSUITABLE, FindingSubject.node(node), "On " + node + ", ", advice));
        }
        findings.addAll(health.findings());
        ofLag(node, NodeFigures.lags(views.groups())).ifPresent(findings::add);
        findings.addAll(ofLoad(load.own(), thresholds.saturation()));
        ofDisk(node, disk.room(), disk.freeBytes(), disk.reserveBytes(), disk.totalBytes())
                .ifPresent(findings::add);
        // The capacities of other nodes are included, because a node of an earlier release reports no findings.
        for (var full : memory.fullNodes()) {
            findings.add(ofMemory(full, full.node().equals(node) ? largestConsumer() : LimitConsumer.NONE));
        }
        return findings;
    }

    private LimitConsumer largestConsumer() {
        var tally = new UsageTally();
        memory.reportUsage(tally);
        return tally.largest();
    }

    static Optional<Finding> ofState(String node, NodeState state, String waitsFor) {
        return switch (state) {
            case NodeState.Member _, NodeState.Spare _ -> Optional.empty();
            case NodeState.Empty _
            when !waitsFor.isEmpty() ->
                notMember(
                        node,
                        "has no data, and waits to join: " + waitsFor,
                        "Start the other nodes. If they are running, correct this node's network, or its settings"
                                + " holdfast.cluster.members, join and discover.");
            case NodeState.Starting _, NodeState.Empty _, NodeState.Outdated _, NodeState.Joining _ ->
                notMember(
                        node,
                        "is starting or joining, and does not serve yet",
                        "Wait. If this lasts, its log has the reason after \"waiting to join\".");
            case NodeState.Removed _ ->
                notMember(
                        node,
                        "was removed from the cluster",
                        "Stop it, and use another node. To add it again, start it with an empty data directory.");
            case NodeState.Refused(var reason) ->
                notMember(node, "is about to exit: " + reason, "Correct that, and start it again.");
        };
    }

    private static Optional<Finding> notMember(String node, String condition, String remedy) {
        return Optional.of(new Finding(
                FindingCode.NODE_NOT_MEMBER,
                FindingSubject.node(node),
                node + ' ' + StringUtils.trimTrailingCharacter(condition, '.') + '.',
                remedy));
    }

    static Optional<Finding> ofLag(String node, List<NodeFigures.GroupLag> lags) {
        return lags.stream()
                .filter(group -> group.lag() > LAG_MAX)
                .findFirst()
                .map(group -> new Finding(
                        FindingCode.NODE_LAGGING,
                        FindingSubject.node(node),
                        "%s has yet to apply %d entries of %s, so its reads wait or time out."
                                .formatted(node, group.lag(), group.group()),
                        "Check its CPU, disk and network, and give it a machine as fast as those of the others."));
    }

    static List<Finding> ofLoad(NodeLoad load, Duration threshold) {
        return load.groups().stream()
                .filter(group -> group.leaderTerm() > 0 && group.saturatedMillis() >= threshold.toMillis())
                .map(group -> new Finding(
                                FindingCode.GROUP_SATURATED,
                                FindingSubject.raftGroup(group.group()),
                                "%s has been saturated for %s."
                                        .formatted(group.group(), duration(group.saturatedMillis())),
                                "Reduce the requests to its busiest resources, and check the disk and CPU of its leader, "
                                        + load.node() + '.')
                        .withCommand("load"))
                .toList();
    }

    /** @param free greater than {@code total} if it is unknown */
    static Optional<Finding> ofDisk(String node, DiskSpace.Room room, long free, long reserve, long total) {
        boolean rejects = room != DiskSpace.Room.AMPLE;
        boolean isLow = free <= total && 100.0 * (total - free) >= (double) Limit.WARNING_PERCENT * (total - reserve);
        if (!rejects && !isLow) {
            return Optional.empty();
        }
        boolean isFull = rejects || 100.0 * free < (double) DISK_FULL_FREE_PERCENT * total;
        return Optional.of(new Finding(
                        isFull ? FindingCode.DISK_FULL : FindingCode.DISK_LOW,
                        FindingSubject.node(node),
                        "The disk of %s has %s of %s free. Below %s, writes are rejected unless a majority has space."
                                .formatted(node, size(free), size(total), size(reserve)),
                        "Remove unrelated files, consume or delete data, or enlarge the volume. Never delete files in"
                                + " the data directory.")
                .withWeight(-free));
    }

    static Finding ofMemory(PeerResponse.Capacity full, LimitConsumer largest) {
        var finding = new Finding(
                FindingCode.MEMORY_FULL,
                FindingSubject.node(full.node()),
                "The state on %s uses %s of its limit of %s, so writes are rejected."
                        .formatted(full.node(), size(full.stateBytes()), size(full.stateBytesMax())),
                "Consume, release or delete data, or enlarge the heap of that node.");
        return largest.equals(LimitConsumer.NONE)
                ? finding
                : finding.withOperatorDetail("Largest consumer: " + largest + '.')
                        .withWeight(1);
    }
}

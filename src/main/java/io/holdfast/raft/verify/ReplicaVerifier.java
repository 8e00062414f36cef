package io.holdfast.raft.verify;

import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.ReplicaVerdict;
import io.holdfast.cluster.ReplicaVerification;
import io.holdfast.cluster.ReplicaVerification.NodeReport;
import io.holdfast.cluster.ReplicaVerification.QuarantineReport;
import io.holdfast.disk.Quarantine;
import io.holdfast.raft.config.VerifyProperties;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.membership.LeadershipTransfer;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerVerdicts;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.raft.storage.RunningHash;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Runs the comparisons of this node's replicas, acts on their verdicts, and answers the other nodes' requests. */
public final class ReplicaVerifier {

    /** How long a replica that is behind the requesting one waits for the index. */
    private static final long CATCH_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final LocalGroups groups;
    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final Quarantine quarantine;

    private final FullCheckRunner fullChecks;
    private final Containment containment;
    private final RebuildDecision rebuild;
    private final PeerVerdicts verdicts;
    private volatile List<ReplicaComparison> comparisons = List.of();
    private volatile List<QuarantineReport> quarantined = List.of();
    private volatile NodeReport latest;

    public ReplicaVerifier(
            NodeSetup setup,
            DataDirectory data,
            LocalGroups groups,
            PeerClients peerClients,
            PeerVerdicts verdicts,
            LeadershipTransfer leadershipTransfer) {
        this.groups = groups;
        this.peerDirectory = setup.members();
        this.peerClients = peerClients;
        this.quarantine = data.quarantine();
        this.verdicts = verdicts;
        this.latest = new NodeReport(peerDirectory.self().node(), List.of(), List.of());
        boolean rebuilds = setup.verify().onDivergence() == VerifyProperties.DivergenceAction.REBUILD;
        this.fullChecks = new FullCheckRunner(setup.verify().interval());
        this.containment = new Containment(data, leadershipTransfer);
        this.rebuild =
                new RebuildDecision(rebuilds, quarantine, setup.runtime().clock(), containment, peerClients, this::own);
    }

    /** Called several times a second by one thread. */
    public void tick() {
        comparisons = groups.all().stream().map(this::comparisonOf).toList();
        comparisons.forEach(ReplicaComparison::tick);
        latest = own();
        for (var comparison : comparisons) {
            containment.tick(comparison.group());
            fullChecks.tick(comparison);
        }
        verdicts.heard(latest);
    }

    /** Decides whether the node must restart, and lists the quarantine; called every second. */
    public void checkRebuild() {
        rebuild.tick(groups.all());
        quarantined = quarantine.entries().stream()
                .filter(entry -> !entry.isOutdated())
                .map(ReplicaVerifier::describe)
                .toList();
    }

    /** A replica that is deleted and created again is another object, and starts without a verdict. */
    private ReplicaComparison comparisonOf(LocalGroup group) {
        return comparisons.stream()
                .filter(comparison -> comparison.group().equals(group))
                .findFirst()
                .orElseGet(
                        () -> new ReplicaComparison(group, groups.machine(group).hashes(), peerClients, verdicts));
    }

    private static QuarantineReport describe(Quarantine.Entry entry) {
        boolean isConflict = entry.cause().equalsIgnoreCase(ReplicaVerdict.CONFLICTING.name());
        return new QuarantineReport(entry.name(), isConflict ? ReplicaVerdict.CONFLICTING : ReplicaVerdict.DIVERGED);
    }

    /** The result of {@link #own} at the last tick; never blocks. */
    public NodeReport latest() {
        return latest;
    }

    public void heard(NodeReport theirs) {
        verdicts.heard(theirs);
    }

    /** The verdicts on the replicas of the groups that this node is a member of. */
    public NodeReport own() {
        var replicas = comparisons.stream()
                .filter(comparison -> comparison.group().isMember())
                .map(ReplicaComparison::report)
                .toList();
        return new NodeReport(peerDirectory.self().node(), replicas, quarantined);
    }

    /** See {@link ReplicaVerification#all}. */
    public List<NodeReport> all() {
        verdicts.heard(own());
        return verdicts.all();
    }

    /** See {@link DataGroup#divergences}. */
    public long divergences(String group) {
        return verdicts.divergences(group);
    }

    public RebuildDecision rebuild() {
        return rebuild;
    }

    /** Answers {@link PeerRequest.AskHash}; may block briefly. */
    public PeerResponse hashOf(LocalGroup group, long index) {
        var hashes = groups.machine(group).hashes();
        long deadline = System.nanoTime() + CATCH_UP_NANOS;
        while (hashes.running().newest().index() < index && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        var here = group.division();
        var value = hashes.running().at(index);
        var check = hashes.fullCheck();
        if (group.state().trust().divergence() != null) {
            return new PeerResponse.Declined("this replica has diverged, so its hashes do not count");
        }
        return new PeerResponse.Hash(
                here == null ? "" : here.getId().toString(),
                RunningHash.VERSION,
                value == null ? -1 : value.origin(),
                value == null ? "" : value.hex(),
                check == null ? -1 : check.index(),
                check == null ? "" : check.hex());
    }

    /** Answers {@link PeerRequest.ExchangeVerdicts}. */
    public PeerResponse exchange(NodeReport theirs) {
        verdicts.heard(theirs);
        return new PeerResponse.Verdicts(own());
    }
}

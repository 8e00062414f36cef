package io.holdfast.raft.verify;

import io.holdfast.cluster.ReplicaVerification.NodeReport;
import io.holdfast.disk.Quarantine;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.LocalGroups.Prepared;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the {@link RebuildEvidence} from a group's members, immediately before a diverged replica is discarded.
 *
 * <p>The replica of a data group is rebuilt alone, while the node runs. A peer cannot return to the coordination group,
 * and has one id for all groups, so rebuilding that replica takes a restart with an empty disk.
 */
public final class RebuildDecision {

    /** The minimum interval between two rebuilds of a replica, unless the quarantined data is deleted. */
    private static final Duration PAUSE = Duration.ofDays(1);

    /** How long a starting node tries to obtain the evidence; its first connections can be slow. */
    private static final Duration STARTUP_WAIT = Duration.ofSeconds(5);

    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final long RPC_TIMEOUT_MILLIS = 2_000;
    private static final Logger LOG = LoggerFactory.getLogger(RebuildDecision.class);

    private final boolean isEnabled;
    private final Quarantine quarantine;
    private final InstantSource clock;
    private final Containment containment;
    private final PeerClients peerClients;
    private final Supplier<NodeReport> own;
    private final AtomicBoolean isAsking = new AtomicBoolean();
    private final Map<String, String> loggedObjections = new ConcurrentHashMap<>();
    private volatile boolean isRestartDue;

    RebuildDecision(
            boolean isEnabled,
            Quarantine quarantine,
            InstantSource clock,
            Containment containment,
            PeerClients peerClients,
            Supplier<NodeReport> own) {
        this.isEnabled = isEnabled;
        this.quarantine = quarantine;
        this.clock = clock;
        this.containment = containment;
        this.peerClients = peerClients;
        this.own = own;
    }

    /** Whether this replica of a data group has diverged and may be discarded now. Blocks only if it has diverged. */
    public boolean approvesReplica(LocalGroup group) {
        return containment.isAnnounced(group) && approves(group.name(), Map.of(group.name(), members(group)));
    }

    /**
     * Whether a starting node, whose replica of the coordination group has diverged, may discard all its data now. It
     * answers no peer yet, so no other node relies on its replicas meanwhile.
     */
    public boolean approvesNode(List<Prepared> prepared) {
        var members = new TreeMap<String, Collection<RaftPeer>>();
        prepared.forEach(one -> members.put(one.group().name(), one.members()));

        members.values().removeIf(Collection::isEmpty);
        long deadline = System.nanoTime() + STARTUP_WAIT.toNanos();
        while (!approves(LocalGroups.COORDINATION, members)) {
            if (!isEnabled || System.nanoTime() - deadline >= 0) {
                return false;
            }
            LockSupport.parkNanos(RETRY.toNanos());
        }
        return true;
    }

    /** Whether the node should exit, because {@link #approvesNode} is likely to succeed. */
    public boolean isRestartDue() {
        return isRestartDue;
    }

    /** Checks in the background whether a restart is due; called about every second. */
    void tick(List<LocalGroup> groups) {
        if (groups.isEmpty() || !containment.isAnnounced(groups.getFirst()) || !isAsking.compareAndSet(false, true)) {
            return;
        }
        Thread.ofVirtual().name("rebuild").start(() -> {
            try {
                var members = new TreeMap<String, Collection<RaftPeer>>();
                groups.forEach(group -> members.put(group.name(), members(group)));
                members.values().removeIf(Collection::isEmpty);
                isRestartDue = approves(LocalGroups.COORDINATION, members);
            } finally {
                isAsking.set(false);
            }
        });
    }

    private static Collection<RaftPeer> members(LocalGroup group) {
        var here = group.division();
        return here == null ? List.of() : here.getRaftConf().getCurrentPeers();
    }

    private boolean approves(String diverged, Map<String, Collection<RaftPeer>> members) {
        if (!members.containsKey(diverged)) {
            return false;
        }
        var objection = ownObjection(diverged).or(() -> collect(members).objection());
        if (objection.isEmpty()) {
            loggedObjections.remove(diverged);
        } else if (!objection.get().equals(loggedObjections.put(diverged, objection.get()))) {
            LOG.warn("postponing the rebuild of group={}: {}", diverged, objection.get());
        }
        return objection.isEmpty();
    }

    private Optional<String> ownObjection(String group) {
        if (!isEnabled) {
            return Optional.of("restart this node with holdfast.verify.on-divergence=rebuild to allow it");
        }
        var since = clock.instant().minus(PAUSE);
        return quarantine.entriesOf(group).stream()
                .filter(entry -> entry.since().isAfter(since))
                .map(entry -> "this replica was rebuilt less than a day ago; delete the directory quarantine/"
                        + entry.name() + " to allow another rebuild")
                .findFirst();
    }

    private RebuildEvidence collect(Map<String, Collection<RaftPeer>> members) {
        var report = own.get();
        var answers = members.values().stream()
                .flatMap(Collection::stream)
                .filter(peer -> !nodeOf(peer).equals(report.node()))
                .map(peerClients::addressOf)
                .distinct()
                .map(address -> reportOf(address, report))
                .toList();
        var nodes = new TreeMap<String, List<String>>();
        members.forEach((group, peers) -> nodes.put(
                group, peers.stream().map(RebuildDecision::nodeOf).sorted().toList()));
        return new RebuildEvidence(
                report.node(),
                nodes,
                answers.stream().flatMap(answer -> answer.join().stream()).toList());
    }

    private CompletableFuture<Optional<NodeReport>> reportOf(String address, NodeReport report) {
        return peerClients
                .ask(address, new PeerRequest.ExchangeVerdicts(report), RPC_TIMEOUT_MILLIS)
                .handle((answer, _) ->
                        answer instanceof PeerResponse.Verdicts theirs ? Optional.of(theirs.own()) : Optional.empty());
    }

    private static String nodeOf(RaftPeer peer) {
        return PeerDirectory.nodeOf(peer.getId().toString());
    }
}

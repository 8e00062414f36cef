package io.holdfast.raft.verify;

import io.holdfast.cluster.ReplicaVerdict;
import io.holdfast.cluster.ReplicaVerification;
import io.holdfast.cluster.ReplicaVerification.NodeReport;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.store.Quarantine;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a node with a diverged replica discards its data now. It loses its replicas of all groups, so every
 * other node has to agree. If two nodes diverge at the same time, each reports its divergence before asking, so at
 * least one of them is refused.
 */
final class RebuildDecision {

    /**
     * The minimum interval between rebuilds in the cluster, unless the previous rebuild's quarantined data is deleted.
     */
    static final Duration PAUSE = Duration.ofDays(1);

    /** With fewer voters, the others do not form a majority without this node. */
    private static final int VOTERS_MIN = 3;

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RPC_TIMEOUT_MILLIS = 2_000;
    private static final Logger LOG = LoggerFactory.getLogger(RebuildDecision.class);

    private final Quarantine quarantine;
    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final Supplier<List<LocalGroup>> groups;
    private final AtomicBoolean isAsking = new AtomicBoolean();
    private long askedNanos = System.nanoTime() - RETRY_NANOS;
    private String lastObjection = "";
    private volatile @Nullable Path scheduled;

    RebuildDecision(
            Quarantine quarantine,
            PeerDirectory peerDirectory,
            PeerClients peerClients,
            Supplier<List<LocalGroup>> groups) {
        this.quarantine = quarantine;
        this.peerDirectory = peerDirectory;
        this.peerClients = peerClients;
        this.groups = groups;
    }

    /** The directory to which the data will be moved at the next start; null unless that has been decided. */
    @Nullable
    Path scheduled() {
        return scheduled;
    }

    /**
     * Requests the other nodes' approval for a rebuild if a local replica is out of service; called several times a
     * second by one thread.
     */
    void tick(NodeReport own) {
        var cause = own.replicas().stream()
                .map(ReplicaVerification.ReplicaReport::verdict)
                .filter(ReplicaVerdict::isContained)
                .max(Comparator.naturalOrder());
        if (cause.isEmpty()
                || scheduled != null
                || System.nanoTime() - askedNanos < RETRY_NANOS
                || !isAsking.compareAndSet(false, true)) {
            return;
        }
        askedNanos = System.nanoTime();
        Thread.ofVirtual().name("rebuild").start(() -> {
            try {
                decide(own, cause.get());
            } finally {
                isAsking.set(false);
            }
        });
    }

    private void decide(NodeReport own, ReplicaVerdict cause) {
        var objection = ownObjection().or(() -> objectionOfOthers(own));
        if (objection.isEmpty()) {
            scheduled = quarantine.schedule(Instant.now(), cause.name().toLowerCase(Locale.ROOT));
        } else if (!objection.get().equals(lastObjection)) {
            lastObjection = objection.get();
            LOG.warn("postponing the rebuild of this node's replicas: {}", lastObjection);
        }
    }

    private Optional<String> ownObjection() {
        for (var group : groups.get()) {
            var here = group.division();
            if (here != null
                    && group.isMember()
                    && here.getRaftConf().getCurrentPeers().size() < VOTERS_MIN) {
                return Optional.of(group.name() + " would have no majority without this node");
            }
        }
        return recentRebuild();
    }

    private Optional<String> objectionOfOthers(NodeReport own) {
        var answers = peerDirectory.others().stream()
                .map(other -> peerClients
                        .ask(other.address(), new PeerRequest.AskToRebuild(own), RPC_TIMEOUT_MILLIS)
                        .handle((answer, _) -> objection(other.node(), answer)))
                .toList();
        return answers.stream()
                .map(CompletableFuture::join)
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Optional<String> objection(String node, @Nullable PeerResponse answer) {
        if (answer instanceof PeerResponse.Verdicts agreed
                && agreed.own().node().equals(node)) {
            return Optional.empty();
        }
        return Optional.of(
                answer instanceof PeerResponse.Declined declined ? declined.reason() : node + " does not respond");
    }

    /** Why another node must not rebuild its replicas now; empty if this node has no objection. */
    Optional<String> objectionToOther(NodeReport own, NodeReport asker) {
        for (var replica : asker.replicas()) {
            if (lacksReplica(replica.group())) {
                return Optional.of(own.node() + " has not caught up in " + replica.group());
            }
        }
        for (var replica : own.replicas()) {
            if (replica.verdict().isContained() || replica.verdict() == ReplicaVerdict.PENDING) {
                return Optional.of(
                        "the replica of " + replica.group() + " on " + own.node() + " is " + replica.verdict());
            }
        }
        return recentRebuild();
    }

    /**
     * Whether this node is joining the group, and so cannot replace another replica yet. A node that applied for a
     * vote which another node received keeps an empty replica of the coordination group, and is not joining.
     */
    private boolean lacksReplica(String name) {
        return groups.get().stream()
                .filter(group ->
                        !LocalGroups.isCoordination(group) || group.state().index() >= 0)
                .anyMatch(group -> group.name().equals(name) && group.isOpen() && !group.isMember());
    }

    private Optional<String> recentRebuild() {
        var since = Instant.now().minus(PAUSE);
        return quarantine.entries().stream()
                .filter(entry -> entry.since().isAfter(since))
                .map(entry -> peerDirectory.self().node()
                        + " was rebuilt less than a day ago; delete its directory quarantine/" + entry.name()
                        + " to allow another rebuild")
                .findFirst();
    }
}

package io.holdfast.raft.membership;

import io.holdfast.cluster.ClusterException;
import io.holdfast.nodes.NodeRecord.Status;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalNode;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.group.RaftGroupStatuses;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's periodic work for its membership: registers its address in the node registry, asks other nodes when it has
 * no contact with a leader, and finds out whether it was removed meanwhile.
 */
public final class MembershipMaintenance {

    private static final long LEADERLESS_MILLIS = 3_000;
    private static final long RPC_TIMEOUT_MILLIS = 2_000;
    private static final long ANNOUNCE_MILLIS = 5_000;
    private static final Logger LOG = LoggerFactory.getLogger(MembershipMaintenance.class);

    private final LocalNode local;
    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final ClusterBootstrap clusterBootstrap;
    private final NodeRegistry nodeRegistry;
    private final MetadataCopy metadataCopy;
    private final GreetingExchange greetings;
    private final Runnable onRemoved;
    private final AtomicBoolean announcing = new AtomicBoolean();
    private final AtomicBoolean asking = new AtomicBoolean();
    private long leaderSeenMillis = Long.MIN_VALUE;
    private long askedMillis = Long.MIN_VALUE / 2;

    /** @param onRemoved is run when the cluster has removed the node */
    public MembershipMaintenance(
            LocalNode local,
            PeerDirectory peerDirectory,
            PeerClients peerClients,
            ClusterBootstrap clusterBootstrap,
            NodeRegistry nodeRegistry,
            MetadataCopy metadataCopy,
            GreetingExchange greetings,
            Runnable onRemoved) {
        this.local = local;
        this.peerDirectory = peerDirectory;
        this.peerClients = peerClients;
        this.clusterBootstrap = clusterBootstrap;
        this.nodeRegistry = nodeRegistry;
        this.metadataCopy = metadataCopy;
        this.greetings = greetings;
        this.onRemoved = onRemoved;
    }

    /** Runs the due tasks; called several times a second with a monotonic time. */
    public void tick(LocalGroup coordination, long nowMillis) {
        if (!nodeRegistry.hasRegistry()) {
            return;
        }
        boolean hasMetadata = metadataCopy.isInUse() && metadataCopy.recent() != null;
        if (coordination.leader() != null || hasMetadata || leaderSeenMillis == Long.MIN_VALUE) {
            leaderSeenMillis = nowMillis;
        }
        announce(coordination);
        boolean isAlone = (!coordination.isMember() && !hasMetadata)
                || nodeRegistry.isLeaving(peerDirectory.self().node())
                || nowMillis - leaderSeenMillis >= LEADERLESS_MILLIS;
        if (isAlone && nowMillis - askedMillis >= RPC_TIMEOUT_MILLIS && asking.compareAndSet(false, true)) {
            askedMillis = nowMillis;
            Thread.ofVirtual().name("ask-around").start(() -> {
                try {
                    var unused = askOtherNodes();
                } finally {
                    asking.set(false);
                }
            });
        }
    }

    /**
     * Registers this node in the node registry, once it is a voter, and again whenever its configuration differs from
     * the entry.
     */
    private void announce(LocalGroup coordination) {
        var place = peerDirectory.place(local.identity().peer());
        var row = nodeRegistry.row(place.node());
        var leader = coordination.leader();
        boolean isKnown = row != null && (row.place().equals(place) || row.isLeaving());
        if (isKnown
                || leader == null
                || !coordination.isMember()
                || !RaftGroupStatuses.of(coordination, peerDirectory).ready()) {
            return;
        }
        if (!announcing.compareAndSet(false, true)) {
            return;
        }
        if (!coordination.leads()) {
            var unused = peerClients
                    .ask(leader.address(), new PeerRequest.Announce(place), ANNOUNCE_MILLIS)
                    .whenComplete((_, _) -> announcing.set(false));
            return;
        }
        Thread.ofVirtual().name("announce").start(() -> {
            try {
                nodeRegistry.submit(place);
            } catch (ClusterException e) {
                LOG.debug("cannot register this node's address; will retry", e);
            } finally {
                announcing.set(false);
            }
        });
    }

    /** Whether this node is being removed or has been removed; queries other nodes if it has no record of that. */
    public boolean isBeingRemoved() {
        return local.identity().removed()
                || nodeRegistry.isLeaving(local.identity().node())
                || askOtherNodes();
    }

    /**
     * Queries the reachable nodes for their view of the cluster and of this node.
     *
     * @return whether one of them reports that this node is being removed, or was
     */
    private boolean askOtherNodes() {
        var self = local.identity();
        var answers = clusterBootstrap.introductions(self).values();
        // A spare may have opened its replica for a place that another node then took. No leader updates that replica.
        boolean lacksRegistry = metadataCopy.isInUse()
                ? metadataCopy.recent() == null
                : local.groups().stream().limit(1).noneMatch(LocalGroup::isMember);
        if (lacksRegistry) {
            nodeRegistry.heard(ClusterBootstrap.latestNodes(answers, self.clusterId()));
        }
        var removals = answers.stream()
                .filter(answer -> answer.clusterId().equals(self.clusterId()))
                .flatMap(answer -> answer.knownNodes().stream())
                .filter(row -> row.isLeaving() && greetings.isOwnOrPredecessor(row.peer()))
                .toList();
        if (removals.stream().anyMatch(row -> row.standing() == Status.REMOVED)) {
            onRemoved.run();
        }
        return !removals.isEmpty();
    }
}

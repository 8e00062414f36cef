package io.holdfast.raft.membership;

import io.holdfast.cluster.ClusterException;
import io.holdfast.nodes.NodeRecord.Status;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.group.RaftGroupStatuses;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.store.Identity;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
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

    /**
     * This node.
     *
     * @param onRemoved is run when the cluster has removed the node
     * @param onRefused receives the reason for which the node must exit
     * @param declinesLeadership whether the node is stopping, is impaired, or was so repeatedly
     */
    public record Node(
            Supplier<Identity> identity,
            Runnable onRemoved,
            Consumer<String> onRefused,
            BooleanSupplier declinesLeadership) {}

    private final Node node;
    private final MetadataCopy metadataCopy;
    private final PeerDirectory peerDirectory;
    private final NodeRegistry nodeRegistry;
    private final ClusterBootstrap clusterBootstrap;
    private final PeerClients peerClients;
    private final GreetingExchange greetings;
    private final Supplier<List<LocalGroup>> groups;
    private final AtomicBoolean announcing = new AtomicBoolean();
    private final AtomicBoolean asking = new AtomicBoolean();
    private long leaderSeenMillis = Long.MIN_VALUE;
    private long askedMillis = Long.MIN_VALUE / 2;

    /** The components used to observe and contact other nodes. */
    record Dependencies(
            PeerDirectory members,
            NodeRegistry nodeRegistry,
            ClusterBootstrap clusterBootstrap,
            PeerClients peerClients,

            MetadataCopy metadataCopy,
            GreetingExchange greetings) {}

    MembershipMaintenance(Node node, Dependencies context, Supplier<List<LocalGroup>> groups) {
        this.node = node;
        this.metadataCopy = context.metadataCopy();
        this.peerDirectory = context.members();
        this.nodeRegistry = context.nodeRegistry();
        this.clusterBootstrap = context.clusterBootstrap();
        this.peerClients = context.peerClients();
        this.greetings = context.greetings();
        this.groups = groups;
    }

    /** Runs the due tasks; called about every second with a monotonic time. */
    void tick(LocalGroup coordination, long nowMillis) {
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
        var place = peerDirectory.place(node.identity().get().peer());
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

    /**
     * Queries the reachable nodes for their view of the cluster and of this node.
     *
     * @return whether one of them reports that this node is being removed, or was
     */
    boolean askOtherNodes() {
        var self = node.identity().get();
        var answers = clusterBootstrap.introductions(self).values();
        // A spare may have opened its replica for a place that another node then took. No leader updates that replica.
        boolean lacksRegistry = metadataCopy.isInUse()
                ? metadataCopy.recent() == null
                : groups.get().stream().limit(1).noneMatch(LocalGroup::isMember);
        if (lacksRegistry) {
            nodeRegistry.heard(ClusterBootstrap.latestNodes(answers, self.clusterId()));
        }
        var removals = answers.stream()
                .filter(answer -> answer.clusterId().equals(self.clusterId()))
                .flatMap(answer -> answer.knownNodes().stream())
                .filter(row -> row.isLeaving() && greetings.isOwnOrPredecessor(row.peer()))
                .toList();
        if (removals.stream().anyMatch(row -> row.standing() == Status.REMOVED)) {
            node.onRemoved().run();
        }
        return !removals.isEmpty();
    }
}

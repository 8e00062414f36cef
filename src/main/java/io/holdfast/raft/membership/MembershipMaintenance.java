package io.holdfast.raft.membership;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.PeerState;
import io.holdfast.nodes.NodeCommand.Cause;
import io.holdfast.nodes.NodeCommand.Retire;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.nodes.NodeRecord.Status;
import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.group.RaftGroupStatuses;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.ratis.PeerContacts;
import io.holdfast.store.Identity;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's periodic work for its membership: registers its address in the node registry, asks other nodes when it has
 * no contact with a leader, finds out whether it was removed meanwhile, and, as the leader, replaces a failed voter
 * with a spare node.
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
     */
    public record Node(Supplier<Identity> identity, Runnable onRemoved) {}

    private final Node node;
    private final ClusterProperties cluster;
    private final PeerDirectory peerDirectory;
    private final NodeRegistry nodeRegistry;
    private final ClusterBootstrap clusterBootstrap;
    private final PeerClients peerClients;
    private final FailureDetector failureDetector;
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
            FailureDetector failureDetector) {}

    MembershipMaintenance(
            Node node, ClusterProperties cluster, Dependencies context, Supplier<List<LocalGroup>> groups) {
        this.node = node;
        this.cluster = cluster;
        this.peerDirectory = context.members();
        this.nodeRegistry = context.nodeRegistry();
        this.clusterBootstrap = context.clusterBootstrap();
        this.peerClients = context.peerClients();
        this.failureDetector = context.failureDetector();
        this.groups = groups;
    }

    /** Runs the due tasks; called about every second with a monotonic time. */
    void tick(long nowMillis) {
        failureDetector.tick(nowMillis);
        var all = groups.get();
        if (!nodeRegistry.hasRegistry() || all.isEmpty()) {
            return;
        }
        var coordination = all.getFirst();
        if (coordination.leader() != null || leaderSeenMillis == Long.MIN_VALUE) {
            leaderSeenMillis = nowMillis;
        }
        announce(coordination);
        boolean isAlone = !coordination.isOpen()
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
        replaceFailedVoter(coordination);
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
        boolean isLeaving = false;
        for (var introduction : clusterBootstrap.introductions(self)) {
            if (!introduction.clusterId().equals(self.clusterId())) {
                continue;
            }
            for (var row : introduction.knownNodes()) {
                if (row.isLeaving()
                        && row.node().equals(self.node())
                        && row.peer().equals(self.peer())) {
                    isLeaving = true;
                    if (row.standing() == Status.REMOVED) {
                        node.onRemoved().run();
                    }
                }
            }
            if (!groups.get().getFirst().isOpen() && !introduction.knownNodes().isEmpty()) {
                nodeRegistry.heard(introduction.knownNodes());
            }
        }
        return isLeaving;
    }

    /** Replaces a voter that has been unreachable for {@code replaceAfter}, if a spare node is alive. */
    private void replaceFailedVoter(LocalGroup coordination) {
        var here = coordination.division();
        long grace = cluster.replaceAfter().toMillis();
        if (here == null || grace == 0 || !coordination.leads()) {
            return;
        }
        var currentVoters = nodeRegistry.currentVoters();
        boolean isSettled = nodeRegistry.rows().stream().noneMatch(row -> row.standing() == Status.RETIRING);
        if (!isSettled
                || currentVoters.size() < cluster.voters()
                || nodeRegistry.rows().stream().noneMatch(this::isSpare)) {
            return;
        }
        for (var contact : PeerContacts.of(here)) {
            var row = nodeRegistry.row(PeerDirectory.nodeOf(contact.peer()));
            boolean isGone = currentVoters.contains(contact.peer()) && contact.millis() >= grace;
            if (isGone && row != null && !row.isLeaving() && NodeRemoval.hasMajorityWithout(row, here)) {
                LOG.warn("node={} has been unreachable for {} ms and is being replaced", row.node(), contact.millis());
                Thread.ofVirtual().name("relief").start(() -> retire(row.node()));
                return;
            }
        }
    }

    private boolean isSpare(NodeRecord row) {
        return !row.isLeaving()
                && !nodeRegistry.currentVoters().contains(row.peer())
                && failureDetector.state(row.node()) == PeerState.ALIVE;
    }

    private void retire(String gone) {
        try {
            nodeRegistry.submit(new Retire(gone, Cause.FAILED));
        } catch (ClusterException e) {
            LOG.debug("cannot replace node {}; will retry", gone, e);
        }
    }
}

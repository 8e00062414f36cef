package io.holdfast.raft.membership;

import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.nodes.NodeMachine;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.group.ReplicationWatchdog;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.plan.TransferReason;
import io.holdfast.raft.ratis.PeerContacts;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes replicas of nodes that a data group is no longer assigned to, in the groups that this node leads, once all
 * assigned nodes are members and up to date. New members ask to be added themselves. A leader that is to be removed
 * itself transfers leadership to a node that stays.
 */
final class ReplicaMigration {

    /** A replica that lags by no more than this many entries is up to date. */
    private static final long LAG_MAX = 100;

    private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.story");

    private final PeerDirectory peerDirectory;
    private final NodeRegistry nodeRegistry;
    private final RegistryReader registryReader;
    private final LeadershipTransfer transfer;
    private final Set<String> busy = ConcurrentHashMap.newKeySet();

    ReplicaMigration(PeerDirectory peerDirectory, NodeRegistry nodeRegistry, RegistryReader registryReader, LeadershipTransfer transfer) {
        this.transfer = transfer;
        this.registryReader = registryReader;
        this.peerDirectory = peerDirectory;
        this.nodeRegistry = nodeRegistry;
    }

    /** Starts the removals that are due in the groups of this node; called about every second. */
    void tick(List<LocalGroup> groups) {
        groups.stream()
                .filter(group -> group.leads() && isDue(group) && busy.add(group.name()))
                .forEach(group -> Thread.ofVirtual().name("relocation").start(() -> act(group)));
    }

    private boolean isDue(LocalGroup group) {
        var here = group.division();
        var wanted = nodeRegistry.assignedNodes(group.name());
        return here != null && wanted != null && !surplus(here, wanted).isEmpty();
    }

    /**
     * Peers of nodes that the group is no longer assigned to, without nodes that leave the cluster, which {@link
     * NodeRemoval} removes.
     */
    private List<String> surplus(RaftServer.Division here, List<String> wanted) {
        return NodeRegistry.peers(here).stream()
                .filter(peer -> !wanted.contains(PeerDirectory.nodeOf(peer))
                        && !nodeRegistry.isLeaving(PeerDirectory.nodeOf(peer)))
                .toList();
    }

    private void act(LocalGroup group) {
        try {
            var number = LocalGroups.numberOf(group.name());
            // This node's copy of the node registry may be stale.
            var assignedNodes = registryReader.read(NodeMachine::allotments).stream()
                    .filter(replicaAssignment -> replicaAssignment.group() == number)
                    .findFirst();
            var here = group.division();
            if (here != null && assignedNodes.isPresent()) {
                relocate(group, here, assignedNodes.get().nodes());
            }
        } catch (RuntimeException e) {
            LOG.info("group={} could not be moved yet: {}", group.name(), e.getMessage());
        } finally {
            busy.remove(group.name());
        }
    }

    private void relocate(LocalGroup group, RaftServer.Division here, List<String> wanted) {
        if (!mayShrink(group, here, wanted)) {
            return;
        }
        var surplus = surplus(here, wanted);
        var other = surplus.stream()
                .filter(peer ->
                        !PeerDirectory.nodeOf(peer).equals(peerDirectory.self().node()))
                .findFirst();
        if (other.isPresent()) {
            var peer = other.get();
            LOG.info("membership group={} moving away from={} to={}", group.name(), peer, wanted);
            group.removePeers(
                    peer::equals,
                    () -> wanted.equals(nodeRegistry.assignedNodes(group.name())) && mayShrink(group, here, wanted));
        } else if (!surplus.isEmpty()) {
            transfer.start(group, TransferReason.MIGRATION).join();
        }
    }

    /** Whether enough nodes are assigned, and all of them are up to date and intact. */
    private boolean mayShrink(LocalGroup group, RaftServer.Division here, List<String> wanted) {
        return wanted.size() >= nodeRegistry.copies()
                && upToDate(here, wanted).containsAll(wanted)
                && wanted.stream().allMatch(node -> group.trustOf(node).permits(Duty.COUNT));
    }

    /** The assigned nodes that are members, are in contact, and have nearly all committed entries. */
    private List<String> upToDate(RaftServer.Division here, List<String> wanted) {
        long enough = here.getRaftLog().getLastCommittedIndex() - LAG_MAX;
        var self = peerDirectory.self().node();
        return NodeRegistry.peers(here).stream()
                .filter(peer -> PeerDirectory.nodeOf(peer).equals(self)
                        || PeerContacts.of(here).stream()
                                .anyMatch(contact -> contact.peer().equals(peer)
                                        && contact.millis() < ReplicationWatchdog.CONTACT_MILLIS_MAX
                                        && contact.matchIndex() >= enough))
                .map(PeerDirectory::nodeOf)
                .filter(wanted::contains)
                .toList();
    }
}

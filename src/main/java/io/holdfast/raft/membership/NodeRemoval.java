package io.holdfast.raft.membership;

import io.holdfast.cluster.PeerState;
import io.holdfast.nodes.NodeCommand.Remove;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.nodes.NodeRecord.Status;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.group.ReplicationWatchdog;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.plan.TransferReason;
import io.holdfast.raft.ratis.PeerContacts;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes leaving nodes from the groups that this node leads: first from the data groups, then from the coordination
 * group, and then from the node registry. Each leader handles its own group based on the node registry, so that the
 * removal continues whichever node fails meanwhile. A leader that is to be removed itself transfers leadership, and
 * the next leader removes it.
 */
final class NodeRemoval {

    private static final Logger LOG = LoggerFactory.getLogger(NodeRemoval.class);

    private final PeerDirectory peerDirectory;
    private final NodeRegistry nodeRegistry;
    private final RegistryReader registryReader;
    private final LeadershipTransfer leadershipTransfer;
    private final LeaderHints leaderHints;
    private final FailureDetector failureDetector;
    private final Set<String> busy = ConcurrentHashMap.newKeySet();

    NodeRemoval(
            PeerDirectory peerDirectory,
            NodeRegistry nodeRegistry,
            RegistryReader registryReader,
            LeadershipTransfer leadershipTransfer,
            LeaderHints leaderHints,
            FailureDetector failureDetector) {
        this.leaderHints = leaderHints;
        this.failureDetector = failureDetector;
        this.peerDirectory = peerDirectory;
        this.nodeRegistry = nodeRegistry;
        this.registryReader = registryReader;
        this.leadershipTransfer = leadershipTransfer;
    }

    /** Starts the removals that are due in the groups of this node; called about every second. */
    void tick(List<LocalGroup> groups) {
        for (var row : nodeRegistry.rows()) {
            if (row.isLeaving()) {
                groups.stream()
                        .filter(group -> group.leads() && isDue(row, group, groups) && busy.add(group.name()))
                        .forEach(group -> Thread.ofVirtual().name("retirement").start(() -> act(row.node(), group)));
            }
        }
    }

    private boolean isDue(NodeRecord row, LocalGroup group, List<LocalGroup> groups) {
        boolean isIn = hasPlace(row, group);
        if (!LocalGroups.isCoordination(group)) {
            return isIn && !isReplaced(row, group);
        }
        boolean isElsewhere = groups.stream().anyMatch(other -> other != group && hasPlace(row, other));
        boolean hasData = isElsewhere && nodeRegistry.roleOf(row.node()) == NodeRole.DATA;
        return isIn ? !isElsewhere : row.standing() == Status.RETIRING && !hasData;
    }

    /**
     * Whether another node is about to take over the leaving node's replica of the data group, so that the removal has
     * to wait for it.
     */
    private boolean isReplaced(NodeRecord row, LocalGroup group) {
        var assignedNodes = nodeRegistry.assignedNodes(group.name());
        var here = group.division();
        if (assignedNodes == null || here == null || row.standing() == Status.REMOVED) {
            return false;
        }
        var there = NodeRegistry.peers(here).stream().map(PeerDirectory::nodeOf).toList();
        return assignedNodes.contains(row.node())
                ? nodeRegistry.hasSurplusNodes()
                : assignedNodes.stream()
                        .anyMatch(node -> !there.contains(node)
                                && !nodeRegistry.isLeaving(node)
                                && failureDetector.state(node) == PeerState.ALIVE);
    }

    /**
     * Whether the node is in the group; also true if this node is not in the group itself and has no hint about its
     * members.
     */
    private boolean hasPlace(NodeRecord row, LocalGroup group) {
        var here = group.division();
        if (here != null && group.isMember()) {
            return NodeRegistry.peers(here).stream().anyMatch(peersOf(row));
        }
        var led = leaderHints.of(group.name());
        return led == null || led.peers().stream().anyMatch(peersOf(row));
    }

    /**
     * The peers to remove: all peers of a node that is being removed, but only the recorded peer of a removed node,
     * which may have rejoined under a new peer id.
     */
    private static Predicate<String> peersOf(NodeRecord row) {
        return row.standing() == Status.RETIRING
                ? peer -> PeerDirectory.nodeOf(peer).equals(row.node())
                : row.peer()::equals;
    }

    private void act(String node, LocalGroup group) {
        try {
            if (node.equals(peerDirectory.self().node())) {
                leadershipTransfer.start(group, TransferReason.REMOVAL).join();
                return;
            }
            // This node's copy of the node registry may be stale, and the node may have rejoined under another peer
            // id.
            var row = registryReader
                    .read(registry -> Optional.ofNullable(registry.find(node)))
                    .orElse(null);
            if (row != null && row.isLeaving()) {
                removePeers(row, group);
            }
        } catch (RuntimeException e) {
            LOG.info("node={} could not be removed from group={} yet: {}", node, group.name(), e.getMessage());
        } finally {
            busy.remove(group.name());
        }
    }

    private void removePeers(NodeRecord row, LocalGroup group) {
        var here = group.division();
        if (here == null) {
            return;
        }
        if (hasPlace(row, group)) {
            if (hasMajorityWithout(row, here)) {
                LOG.info("membership group={} removing={} node={}", group.name(), row.peer(), row.node());
                group.removePeers(peersOf(row), () -> hasMajorityWithout(row, here));
            }
        } else if (LocalGroups.isCoordination(group)) {
            nodeRegistry.submit(new Remove(row.node(), row.peer()));
        }
    }

    /** Whether the remaining members can continue: more than half of them are in contact, this one included. */
    static boolean hasMajorityWithout(NodeRecord row, RaftServer.Division here) {
        var staying =
                NodeRegistry.peers(here).stream().filter(peersOf(row).negate()).toList();
        long there = 1
                + PeerContacts.of(here).stream()
                        .filter(contact -> contact.millis() < ReplicationWatchdog.CONTACT_MILLIS_MAX
                                && staying.contains(contact.peer()))
                        .count();
        return there > staying.size() / 2;
    }
}

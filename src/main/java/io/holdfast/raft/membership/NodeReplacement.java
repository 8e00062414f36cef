package io.holdfast.raft.membership;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.PeerState;
import io.holdfast.nodes.NodeCommand.Cause;
import io.holdfast.nodes.NodeCommand.Retire;
import io.holdfast.nodes.NodeLimits;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.nodes.NodeRecord.Status;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.ratis.PeerContacts;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the removal of a voter or data node that has been unreachable for {@code replace-after}, provided that another
 * node can take its place. A vote never moves back, so it does not move to a worse zone or region. An edge node
 * is removed after that time only if the node registry is filling up. Runs on the leader
 * of the coordination group.
 */
final class NodeReplacement {

    /** The number of registered nodes above which failed edge nodes are removed; too few to raise the alert. */
    private static final int CROWDED_NODES = NodeLimits.NODES_MAX / 4 * 3;

    private static final Logger LOG = LoggerFactory.getLogger(NodeReplacement.class);

    private final NodeSetup setup;
    private final long graceMillis;
    private final NodeRegistry nodeRegistry;
    private final FailureDetector failureDetector;
    private final LeaderHints leaderHints;
    private final VoterSelection voterSelection;

    /** The failed voters for which a warning has been logged. */
    private final Set<String> retained = new HashSet<>();

    /** When this leader first found each data node without a vote unreachable, by peer. */
    private final Map<String, Long> failedSince = new HashMap<>();

    /** The same for edge nodes, by node. */
    private final Map<String, Long> edgeFailedSince = new HashMap<>();

    NodeReplacement(
            NodeSetup setup, NodeRegistry nodeRegistry, FailureDetector failureDetector, LeaderHints leaderHints) {
        this.setup = setup;
        this.graceMillis = setup.cluster().replaceAfter().toMillis();
        this.nodeRegistry = nodeRegistry;
        this.failureDetector = failureDetector;
        this.leaderHints = leaderHints;
        this.voterSelection = new VoterSelection(nodeRegistry, this::isAlive);
    }

    /** Called about every second with a monotonic time. */
    void tick(List<LocalGroup> groups, long nowMillis) {
        var here = groups.isEmpty() ? null : groups.getFirst().division();
        if (here == null || graceMillis == 0 || !groups.getFirst().leads()) {
            failedSince.clear();
            edgeFailedSince.clear();
            return;
        }
        var voters = nodeRegistry.currentVoters();
        var failed = nodeRegistry.dataPeers().stream()
                .filter(peer ->
                        !voters.contains(peer) && failureDetector.state(PeerDirectory.nodeOf(peer)) == PeerState.FAILED)
                .toList();
        failedSince.keySet().retainAll(failed);
        failed.forEach(peer -> failedSince.putIfAbsent(peer, nowMillis));
        boolean isSettled = nodeRegistry.rows().stream().noneMatch(row -> row.standing() == Status.RETIRING);
        var failedEdges = nodeRegistry.rows().stream()
                .filter(row -> !row.isLeaving())
                .map(NodeRecord::node)
                .filter(node ->
                        nodeRegistry.roleOf(node) == NodeRole.EDGE && failureDetector.state(node) == PeerState.FAILED)
                .toList();
        edgeFailedSince.keySet().retainAll(failedEdges);
        failedEdges.forEach(node -> edgeFailedSince.putIfAbsent(node, nowMillis));
        if (isSettled && !replaceVoter(here, voters) && !removeEdgeNode(nowMillis)) {
            replaceDataNode(groups, nowMillis);
        }
    }

    /** A removed node needs an empty disk to return, so an edge node keeps its place until that is needed. */
    private boolean removeEdgeNode(long nowMillis) {
        long registered =
                nodeRegistry.rows().stream().filter(row -> !row.isLeaving()).count();
        var longest = edgeFailedSince.entrySet().stream()
                .min(Map.Entry.comparingByValue())
                .filter(edge -> registered > CROWDED_NODES && nowMillis - edge.getValue() >= graceMillis);
        longest.ifPresent(edge -> retire(edge.getKey(), nowMillis - edge.getValue()));
        return longest.isPresent();
    }

    private boolean replaceVoter(RaftServer.Division here, List<String> voters) {
        retained.removeIf(peer -> isAlive(peer) || !voters.contains(peer));
        if (voters.size() < setup.cluster().voters()
                || voterSelection.candidates().isEmpty()) {
            return false;
        }
        for (var contact : PeerContacts.of(here)) {
            var row = nodeRegistry.row(PeerDirectory.nodeOf(contact.peer()));
            boolean isGone = voters.contains(contact.peer()) && contact.millis() >= graceMillis;
            if (isGone && row != null && !row.isLeaving() && NodeRemoval.hasMajorityWithout(row, here)) {
                if (voterSelection.hasEquivalentOf(row.node())) {
                    retire(row.node(), contact.millis());
                    return true;
                }
                if (retained.add(row.peer())) {
                    LOG.warn(
                            "node={} is not replaced, because that would concentrate the voters in a zone or region;"
                                    + " if it is permanently lost, run: holdfast node remove {}",
                            row.node(),
                            row.node());
                }
            }
        }
        return false;
    }

    /** A group without a leader may need the failed node's replica to recover, so no node is removed meanwhile. */
    private void replaceDataNode(List<LocalGroup> groups, long nowMillis) {
        var longest = failedSince.entrySet().stream()
                .min(Map.Entry.comparingByValue())
                .orElse(null);
        if (longest == null || nowMillis - longest.getValue() < graceMillis) {
            return;
        }
        long alive = nodeRegistry.dataPeers().stream().filter(this::isAlive).count();
        boolean haveLeaders = groups.stream().allMatch(group -> group.leads() || leaderHints.of(group.name()) != null);
        if (haveLeaders && alive >= setup.groups().dataReplicas()) {
            retire(PeerDirectory.nodeOf(longest.getKey()), nowMillis - longest.getValue());
        }
    }

    private boolean isAlive(String peer) {
        var node = PeerDirectory.nodeOf(peer);
        return node.equals(setup.node().id()) || failureDetector.state(node) == PeerState.ALIVE;
    }

    private void retire(String node, long silentMillis) {
        LOG.warn("node={} has been unreachable for {} ms and is being replaced", node, silentMillis);
        Thread.ofVirtual().name("node-replacement").start(() -> {
            try {
                nodeRegistry.submit(new Retire(node, Cause.FAILED));
            } catch (ClusterException e) {
                LOG.debug("cannot replace node {}; will retry", node, e);
            }
        });
    }
}

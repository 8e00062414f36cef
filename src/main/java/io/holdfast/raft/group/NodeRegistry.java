package io.holdfast.raft.group;

import static io.holdfast.nodes.NodePrimitive.ROSTER;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.Request;
import io.holdfast.nodes.NodeCommand;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.nodes.NodeResult;
import io.holdfast.nodes.ReplicaAssignment;
import io.holdfast.raft.log.AppliedState;
import io.holdfast.raft.peer.PeerDirectory;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's copy of the cluster's roster: the registered nodes, the voters of the coordination group, and which nodes
 * each data group is assigned to.
 */
public final class NodeRegistry {

    private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.story");

    private final PeerDirectory peerDirectory;
    private final Supplier<@Nullable LocalGroup> coordination;
    private final boolean hasRoster;
    private final int dataReplicas;
    /** The version of the roster last read from this node's own replica; 0 is an empty roster, which says nothing. */
    private long version;

    private volatile List<NodeRecord> rows = List.of();
    private volatile List<ReplicaAssignment> replicaAssignments = List.of();

    /**
     * @param hasRoster whether the coordination group has a roster at all
     * @param dataReplicas how many nodes have a replica of each data group
     */
    public NodeRegistry(
            PeerDirectory peerDirectory,
            Supplier<@Nullable LocalGroup> coordination,
            boolean hasRoster,
            int dataReplicas) {
        this.dataReplicas = dataReplicas;
        this.peerDirectory = peerDirectory;
        this.coordination = coordination;
        this.hasRoster = hasRoster;
    }

    public boolean hasRoster() {
        return hasRoster;
    }

    /** All nodes that this node knows of, including removed ones. */
    public List<NodeRecord> rows() {
        return rows;
    }

    public @Nullable NodeRecord row(String node) {
        for (var row : rows) {
            if (row.node().equals(node)) {
                return row;
            }
        }
        return null;
    }

    /** Whether the node was removed from the cluster, or is being removed. */
    public boolean isLeaving(String node) {
        var row = row(node);
        return row != null && row.isLeaving();
    }

    /** Reads the roster again if it has changed; called several times a second by one thread. */
    public void tick() {
        var group = coordination.get();
        if (hasRoster && group != null && group.isOpen()) {
            tick(group.state());
        }
    }

    /**
     * Keeps the last known roster while the state cannot be read, which may be permanent, instead of throwing: the
     * calling thread has other work to do.
     */
    void tick(AppliedState state) {
        try {
            long now = state.read(replica -> replica.machine(ROSTER).version());
            if (now != version) {
                heard(state.read(replica -> replica.machine(ROSTER).list()));
                replicaAssignments =
                        state.read(replica -> replica.machine(ROSTER).allotments());
                version = now;
            }
        } catch (NoLeaderException e) {
            LOG.debug("the roster cannot be read now", e);
        }
    }

    /**
     * The nodes that the group is assigned to, as far as this node knows; null if it is not assigned to particular
     * nodes.
     */
    public @Nullable List<String> assignedNodes(String group) {
        int number = LocalGroups.numberOf(group);
        for (var replicaAssignment : replicaAssignments) {
            if (replicaAssignment.group() == number) {
                return replicaAssignment.nodes();
            }
        }
        return null;
    }

    /** The assigned nodes of every data group, by the group's name. */
    public Map<String, List<String>> assignedNodes() {
        var byName = new TreeMap<String, List<String>>();
        replicaAssignments.forEach(replicaAssignment ->
                byName.put(LocalGroups.dataGroup(replicaAssignment.group()), replicaAssignment.nodes()));
        return byName;
    }

    /**
     * Whether there are more nodes than replicas of a data group, so that each group must be assigned to some of them.
     */
    public boolean hasSurplusNodes() {
        return hasRoster && currentVoters().size() > dataReplicas;
    }

    /** How many replicas each data group is to have: fewer than configured if fewer nodes stay in the cluster. */
    public int copies() {
        long staying = currentVoters().stream()
                .map(PeerDirectory::nodeOf)
                .filter(node -> !isLeaving(node))
                .distinct()
                .count();
        return (int) Math.min(dataReplicas, staying);
    }

    /** Whether the node, a voter of the coordination group, is to have a replica of the group. */
    public boolean isAssigned(String group, String node) {
        var nodes = assignedNodes(group);
        return nodes == null ? LocalGroups.numberOf(group) < 0 || !hasSurplusNodes() : nodes.contains(node);
    }

    /** Replaces the known nodes with those reported by another node or by this node's own replica. */
    public void heard(List<NodeRecord> told) {
        for (var row : told) {
            if (!isKnown(row)) {
                LOG.info(
                        "node={} peer={} standing={} address={}",
                        row.node(),
                        row.peer(),
                        row.standing(),
                        row.place().address());
            }
        }
        rows = List.copyOf(told);
        peerDirectory.learn(rows);
    }

    /** Whether nothing but the time differs: a node that was restarted registers again. */
    private boolean isKnown(NodeRecord told) {
        var known = row(told.node());
        return known != null && told.place().equals(known.place()) && told.standing() == known.standing();
    }

    /** The voters of the coordination group, as far as this node knows; empty if it has no replica of it. */
    public List<String> currentVoters() {
        var here = division();
        return here == null ? List.of() : peers(here);
    }

    public static List<String> peers(RaftServer.Division here) {
        return here.getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .map(Object::toString)
                .toList();
    }

    private RaftServer.@Nullable Division division() {
        var group = coordination.get();
        return group == null ? null : group.division();
    }

    /**
     * Commits a change to the roster, on the leader of the coordination group.
     *
     * @throws ClusterException this node does not lead, or the outcome is unknown
     */
    public NodeResult submit(NodeCommand command) {
        var group = coordination.get();
        if (group == null) {
            throw new NoLeaderException("this node has no copy of the coordination group");
        }
        return (NodeResult) group.submit(new Request(null, 0, null, command)).result();
    }
}

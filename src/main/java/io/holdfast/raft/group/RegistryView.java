package io.holdfast.raft.group;

import io.holdfast.nodes.NodeMachine;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.nodes.NodeRole;
import io.holdfast.nodes.ReplicaAssignment;
import io.holdfast.nodes.Topology;
import io.holdfast.raft.peer.PeerDirectory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable copy of the node registry.
 *
 * @param rows all nodes, including removed ones
 * @param voters the peers of the coordination group; empty if they are unknown
 * @param dataReplicas the configured number of replicas of each data group
 */
public record RegistryView(
        List<NodeRecord> rows,
        List<ReplicaAssignment> assignments,
        Topology topology,
        List<String> voters,
        int dataReplicas) {

    public static RegistryView of(NodeMachine machine, List<String> voters, int dataReplicas) {
        return new RegistryView(machine.list(), machine.assignments(), machine.topology(), voters, dataReplicas);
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

    /** The node's configured role; {@code AUTO} if it is unknown. */
    public NodeRole roleOf(String node) {
        return topology.locationOf(node).role();
    }

    /** The nodes that the group of this number is assigned to; null if it is not assigned to particular nodes. */
    public @Nullable List<String> assignedNodes(int group) {
        for (var assignment : assignments) {
            if (assignment.group() == group) {
                return assignment.nodes();
            }
        }
        return null;
    }

    /** Whether the node, a voter or a data node, should host a replica of the data group. */
    public boolean isAssigned(int group, String node) {
        var nodes = assignedNodes(group);
        return nodes == null ? !hasSurplusNodes() : nodes.contains(node);
    }

    /** The peers that may have replicas of data groups: the voters, and the data nodes that were not removed. */
    public List<String> dataPeers() {
        var peers = new ArrayList<>(voters);
        for (var row : rows) {
            if (row.standing() != NodeRecord.Status.REMOVED
                    && !voters.contains(row.peer())
                    && roleOf(row.node()) == NodeRole.DATA) {
                peers.add(row.peer());
            }
        }
        return peers;
    }

    /** Whether there are more nodes than replicas of a data group, so that each group needs an assignment. */
    public boolean hasSurplusNodes() {
        return dataPeers().size() > dataReplicas;
    }

    /** The target number of replicas per data group: the configured number, limited by the remaining nodes. */
    public int copies() {
        long staying = dataPeers().stream()
                .map(PeerDirectory::nodeOf)
                .filter(node -> !isLeaving(node))
                .distinct()
                .count();
        return (int) Math.min(dataReplicas, staying);
    }
}

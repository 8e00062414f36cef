package io.holdfast.nodes;

import java.util.List;

/**
 * The nodes that are to hold the replicas of a data group. Its current members are in the group's own Raft
 * configuration; the group's leader changes that configuration to match.
 *
 * @param group the data group's number
 * @param nodes the node names
 * @param sinceMillis the cluster time of the assignment
 */
public record ReplicaAssignment(int group, List<String> nodes, long sinceMillis) {

    public ReplicaAssignment {
        nodes = List.copyOf(nodes);
    }
}

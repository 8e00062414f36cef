package io.holdfast.nodes;

import io.holdfast.nodes.NodeCommand.Enlist;

/**
 * One registered node.
 *
 * @param place its names and addresses
 * @param standing its status
 * @param sinceMillis the cluster time of its last change
 */
public record NodeRecord(Enlist place, Status standing, long sinceMillis) {

    /** The status of a node. The order is part of the wire format. */
    public enum Status {
        /** The node is a member of its groups, or waits to become one. */
        ACTIVE,
        /** The node is being removed from its groups. */
        RETIRING,
        /** The node was removed and cannot rejoin with this peer id. */
        REMOVED
    }

    public String node() {
        return place.node();
    }

    public String peer() {
        return place.peer();
    }

    /** Whether the node was removed, or is being removed. */
    public boolean isLeaving() {
        return standing != Status.ACTIVE;
    }
}

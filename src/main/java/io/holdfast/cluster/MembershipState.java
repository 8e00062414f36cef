package io.holdfast.cluster;

/** The state of a node's membership in the cluster. */
public enum MembershipState {
    /** The node has announced itself and waits to be added. */
    JOINING,
    /** The node is catching up on the log and snapshots, and cannot vote yet. */
    CATCHING_UP,
    /** The node has a vote and its share of the data groups. */
    VOTER,
    /**
     * The cluster has all the voters it needs: this node has no replica, forwards requests, and replaces the next voter
     * that leaves.
     */
    SPARE,
    /** The node has replicas of data groups, but no vote. */
    DATA,
    /** The node has no vote and no replica; it serves cached copies. */
    EDGE,
    /** The node is being removed. */
    DRAINING,
    /** The node has been removed, and can join again only with an empty disk. */
    REMOVED,
    /** This node does not know the state. */
    UNKNOWN
}

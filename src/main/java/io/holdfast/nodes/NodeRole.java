package io.holdfast.nodes;

/** The configured role of a node. The order is part of the wire format. */
public enum NodeRole {
    /** A voter with replicas of data groups, or a spare if the cluster has enough voters. */
    AUTO,
    /** Has replicas of data groups, and votes only if the cluster lacks a voter. */
    DATA,
    /** Has no vote and no replica; serves cached copies. */
    EDGE
}

package io.holdfast.cluster;

/** Whether another member is alive, as this node's failure detector sees it. */
public enum PeerState {
    ALIVE,
    /** The member has not responded recently. */
    SUSPECT,
    /** The member has been unresponsive for so long that it is considered failed. */
    FAILED,
    /** This node does not know: only the leader is in contact with all members. */
    UNKNOWN
}

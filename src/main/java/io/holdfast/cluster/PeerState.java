package io.holdfast.cluster;

/** Whether another member is alive, as this node's failure detector sees it. */
public enum PeerState {
    ALIVE,
    /** The member has not responded recently. */
    SUSPECT,
    /** The member has been unresponsive for so long that it is considered failed. */
    FAILED,
    /** This node has only just learned of the member, which has not responded yet. */
    UNKNOWN
}

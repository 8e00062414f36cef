package io.holdfast.raft.transport;

/** The delivery progress of a call, in bytes. Both counts only grow, and may be read on any thread. */
public interface DeliveryProgress {

    /** The bytes that have been handed to the connection, including those still queued here. */
    long sentBytes();

    /** The bytes that the other node has reported as received, which it does at least every two seconds. */
    long deliveredBytes();
}

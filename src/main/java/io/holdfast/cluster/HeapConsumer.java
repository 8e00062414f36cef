package io.holdfast.cluster;

/** A part of the node whose share of the heap grows with use, and leaves less memory for requests. */
public interface HeapConsumer {

    /** The estimated size on the heap. */
    long usedBytes();
}

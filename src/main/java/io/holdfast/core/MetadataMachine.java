package io.holdfast.core;

/**
 * A machine of the coordination group whose state is small and needed to serve queues and caches. Nodes without a vote
 * keep a read-only copy of it.
 */
public interface MetadataMachine {

    /** A number that changes whenever the state of this instance does; not comparable between replicas. */
    long revision();

    /** The topic of the events that announce changes. */
    Topic changes();
}

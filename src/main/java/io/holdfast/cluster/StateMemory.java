package io.holdfast.cluster;

/** The heap usage of the replicated state on this node, and its limit. */
public interface StateMemory {

    /** The estimated size of the state. */
    long usedBytes();

    /** The limit; beyond it, commands that may enlarge the state are rejected. */
    long maxBytes();

    /**
     * The number of requests that this node has rejected as a leader because it or another node had no memory for more
     * state.
     */
    long refusals();
}

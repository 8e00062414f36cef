package io.holdfast.cluster;

/** Looks up the regions of nodes; cheap enough to call for every request. */
public interface NodeRegions {

    /** Returns the node's region; empty if it has none, or is unknown. */
    String regionOf(String node);
}

package io.holdfast.cluster;

import io.holdfast.core.FeatureBound;
import java.util.List;

/** Reports which records every node of the cluster can read, see {@link FeatureBound}. */
public interface FeatureLevel {

    /** The highest feature level that all nodes are known to support; never decreases while this node runs. */
    int agreed();

    /** Whether this node has just started, so that {@link #agreed} may be lower than the level of the cluster. */
    default boolean isPending() {
        return false;
    }

    /** Whether the cluster may have a member below {@link FeatureBound#RELEASED}, and so serves no requests. */
    default boolean isBelowRelease() {
        return agreed() < FeatureBound.RELEASED;
    }

    /** The other members that have not confirmed {@link FeatureBound#RELEASED} to this node. */
    default List<String> unconfirmedNodes() {
        return List.of();
    }
}

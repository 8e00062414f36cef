package io.holdfast.cluster;

import io.holdfast.core.FeatureBound;

/** Reports which records every node of the cluster can read, see {@link FeatureBound}. */
public interface FeatureLevel {

    /** The highest feature level that all nodes are known to support; never decreases while this node runs. */
    int agreed();

    /** Whether this node has just started, so that {@link #agreed} may be lower than the level of the cluster. */
    default boolean isPending() {
        return false;
    }

    /** Whether commands may use the rules of {@link FeatureBound#REVISED_RULES}. */
    default boolean hasRevisedRules() {
        return agreed() >= FeatureBound.REVISED_RULES;
    }
}

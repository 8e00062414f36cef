package io.holdfast.cluster;

import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects statistics that are only available on each node itself. */
public interface NodeSurvey {

    /** The result for one node. */
    sealed interface Reply {

        /**
         * The node has responded.
         *
         * @param commit the commit that it was built from; null if it reports none
         * @param featureLevel the highest feature level that it supports
         */
        record Answered(NodeFigures figures, @Nullable String commit, int featureLevel) implements Reply {}

        /** The node could not be reached, or did not answer in time. */
        record NoAnswer() implements Reply {}
    }

    /** Queries these nodes in parallel, with a timeout of half a second. Returns the results by node name. */
    Map<String, Reply> ask(Collection<ClusterNode> nodes);
}

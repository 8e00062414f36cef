package io.holdfast.nodes;

import io.holdfast.core.Result;

/** The result of a {@link NodeCommand}. */
public sealed interface NodeResult extends Result {

    /** The node is registered with this peer id. */
    record Enlisted(String node, String peer) implements NodeResult {}

    /** The node is being removed. */
    record Retiring(String node) implements NodeResult {}

    /** The node was removed. */
    record Removed(String node) implements NodeResult {}

    /** The data group is assigned to those nodes. */
    record Allotted(int group) implements NodeResult {}

    /** The location, leader preference or report was accepted. */
    record Recorded() implements NodeResult {}

    record Refused(Reason reason) implements NodeResult {}

    /** Why a command was refused. The order is part of the wire format: new reasons are added at the end. */
    enum Reason {
        UNKNOWN_NODE,
        /** Another node is being removed. */
        BUSY,
        /**
         * The node is being removed, or was removed under this peer id. It can rejoin with an empty disk once the
         * removal is complete.
         */
        OUT,
        LAST_NODE,
        NODES_MAX
    }
}

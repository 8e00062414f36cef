package io.holdfast.raft.plan;

import io.holdfast.nodes.NodeCommand;
import org.jspecify.annotations.Nullable;

/** The next step that the leader of a group takes. */
public sealed interface MembershipAction {

    /**
     * Removes one member other than the leader from the group's configuration.
     *
     * @param leavesCluster false if only the group moves to other nodes
     */
    record RemovePeer(String peer, boolean leavesCluster) implements MembershipAction {}

    /**
     * Transfers the leadership.
     *
     * @param peer the only acceptable successor; null for the best eligible one
     */
    record Transfer(TransferReason reason, @Nullable String peer) implements MembershipAction {

        public boolean accepts(String successor) {
            return peer == null || peer.equals(successor);
        }
    }

    /** Commits a command of the node registry, in the coordination group. */
    record UpdateRegistry(NodeCommand command) implements MembershipAction {}
}

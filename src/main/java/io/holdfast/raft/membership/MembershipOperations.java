package io.holdfast.raft.membership;

import io.holdfast.nodes.NodeCommand;
import io.holdfast.raft.group.RegistryView;
import io.holdfast.raft.plan.LedGroup;
import io.holdfast.raft.plan.MembershipAction.RemovePeer;
import io.holdfast.raft.plan.MembershipAction.Transfer;
import io.holdfast.raft.plan.MembershipView;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The access of the {@link MembershipExecutor} to the cluster. Groups are identified by their numbers. */
interface MembershipOperations {

    /** Returns what this node knows, without blocking. */
    MembershipView view();

    /** Returns null unless this node leads and serves the group. Does not block. */
    @Nullable
    LedGroup led(int group);

    /** Reads the node registry linearizably, or throws. */
    RegistryView readRegistry();

    /**
     * Tests the links between this node and the peers, which may include its own, and blocks for up to a few seconds.
     *
     * @return whether a majority of them have been connected with it in both directions since this call began
     */
    boolean confirmMajority(List<String> peers);

    /**
     * Removes a member; returns once that is committed, or throws.
     *
     * @param isStillDue is checked after earlier changes of the group have ended
     */
    void remove(int group, RemovePeer removal, BooleanSupplier isStillDue);

    /** Returns once the attempt has ended. */
    LeadershipTransfer.Outcome transfer(int group, Transfer transfer);

    /** Commits a command of the node registry, or throws. */
    void submit(NodeCommand command);
}

package io.holdfast.raft.group;

import io.holdfast.disk.Identity;
import io.holdfast.raft.ratis.RatisServer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The facts about this node that change while it runs. It depends on no component, so that every component can read
 * it. {@link LocalGroups} replaces the replicas, and {@code NodeParticipation} the identity and the server. Thread-safe.
 */
public final class LocalNode {

    private static final Logger LOG = LoggerFactory.getLogger(LocalNode.class);

    private final AtomicReference<NodeState> state = new AtomicReference<>(new NodeState.Starting());

    private volatile Identity identity;
    private volatile @Nullable RatisServer server;
    private volatile List<LocalGroup> groups = List.of();
    private volatile @Nullable Abstention abstention;
    private volatile boolean leaving;

    public LocalNode(Identity identity) {
        this.identity = identity;
    }

    public Identity identity() {
        return identity;
    }

    public void replaceIdentity(Identity next) {
        identity = next;
    }

    /** The Raft server; null while none is running. */
    public @Nullable RatisServer server() {
        return server;
    }

    public void replaceServer(@Nullable RatisServer next) {
        server = next;
    }

    /** This node's replicas, the coordination group's first; empty until the node knows its cluster. */
    public List<LocalGroup> groups() {
        return groups;
    }

    void replaceGroups(List<LocalGroup> next) {
        groups = next;
    }

    /** The replica of this name, whether it is open or not; null until the node knows its cluster. */
    public @Nullable LocalGroup group(String name) {
        for (var group : groups) {
            if (group.name().equals(name)) {
                return group;
            }
        }
        return null;
    }

    /** The replica of the coordination group; null until it is open, and after this node was removed. */
    public @Nullable LocalGroup openCoordination() {
        var group = group(LocalGroups.COORDINATION);
        return group == null || identity.removed() || !group.isOpen() ? null : group;
    }

    public NodeState state() {
        return Objects.requireNonNull(state.get());
    }

    /** Makes the transition if {@link NodeState} permits it. A late answer thus cannot undo a removal or a refusal. */
    public void moveTo(NodeState next) {
        var before = state.getAndUpdate(current -> current.mayBecome(next) ? next : current);
        if (before.mayBecome(next)) {
            LOG.debug("node={} state={} was={}", identity.node(), next, before);
        }
    }

    public boolean isSpare() {
        return state() instanceof NodeState.Spare;
    }

    /** Makes the process exit. Never blocks. */
    public void refuse(String reason) {
        moveTo(new NodeState.Refused(reason));
    }

    /** Why this node must exit; null unless it is {@linkplain NodeState.Refused refused}. */
    public @Nullable String refusal() {
        return state() instanceof NodeState.Refused(var reason) ? reason : null;
    }

    /** Why this node does not vote with its disk; null if it does, or if it just reaches no other node. */
    public @Nullable Abstention abstention() {
        return abstention;
    }

    public void abstain(@Nullable Abstention reason) {
        abstention = reason;
    }

    /** Whether the process is shutting down, which it may do in any state. */
    public boolean isLeaving() {
        return leaving;
    }

    public void markLeaving() {
        leaving = true;
    }
}

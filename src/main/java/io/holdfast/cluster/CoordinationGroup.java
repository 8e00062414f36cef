package io.holdfast.cluster;

import io.holdfast.core.Guard;
import io.holdfast.core.GuardVerifier;
import io.holdfast.core.Machine;
import io.holdfast.core.Primitive;
import io.holdfast.core.Request;
import io.holdfast.core.Topic;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The interface to the coordination group, which replicates sessions and locks. Calls block and are made on virtual
 * threads.
 *
 * <p>Every method may throw a {@link ClusterException}; its type tells whether something may have changed.
 *
 * <p>A data or edge node without a vote has only a copy of each {@link io.holdfast.core.MetadataMachine}. Access to
 * anything else throws {@link NotLeaderException} there, so that the request is forwarded.
 */
public interface CoordinationGroup {

    /** The name of the group. */
    String GROUP = "coordination";

    /**
     * Commits and applies the request, and returns its result. Works only on the leader of the group.
     *
     * @throws NotLeaderException nothing was changed; ask the leader
     * @throws NoLeaderException nothing was changed; the group has no leader
     * @throws OverloadedException nothing was changed; too many requests are in flight
     * @throws OutcomeUnknownException the request may or may not be applied; repeat it under the same key
     */
    RequestReply submit(Request request);

    /**
     * Submits independent requests in order, so that they share log entries.
     *
     * @param deferral how long the requests may wait for a later request to start their entry; they keep their order
     * @return for each request, a function that waits for its reply or throws as {@link #submit} does
     * @throws ClusterException nothing was changed
     */
    List<Supplier<RequestReply>> submitAll(List<Request> requests, Duration deferral);

    /**
     * Reads a machine linearizably: the result reflects every change that was acknowledged before the call, and only
     * committed ones. Works on any node that can reach a majority through the leader.
     *
     * @throws NoLeaderException no majority confirmed in time that the result is current
     */
    <M extends Machine<?>, A extends @Nullable Object> A read(Primitive<?, M> primitive, StateReader<M, A> stateReader);

    /**
     * Reads this node's copy without a barrier, so the result may be stale. For metrics, and for callers that have just
     * seen their own change applied here.
     */
    <M extends Machine<?>, A extends @Nullable Object> A readLocal(
            Primitive<?, M> primitive, StateReader<M, A> stateReader);

    /**
     * Reads this node's copy after every event on the topic, until the result satisfies the condition or the timeout
     * has passed; returns the last result. The first read has no barrier: call {@link #read} before if one is needed.
     */
    <M extends Machine<?>, A extends @Nullable Object> A await(
            Primitive<?, M> primitive,
            StateReader<M, A> stateReader,
            Predicate<A> settled,
            Topic topic,
            Duration timeout);

    /** Checks linearizably whether the guard holds. Works on nodes without a vote, too. */
    default <M extends Machine<?> & GuardVerifier> boolean holds(Primitive<?, M> primitive, Guard guard) {
        return read(primitive, (machine, _) -> machine.refusal(guard) == null);
    }

    /** The events of this node's copy, in the order in which it applies them. */
    EventFeed events();

    /** Cluster time as this node estimates it, in milliseconds. */
    long nowMillis();

    ClusterView view();

    /** This node's name. */
    default String node() {
        return view().node();
    }

    /**
     * Whether this node leads the coordination group and accepts requests; false during a leadership transfer. Cheap
     * enough to call for every mutation.
     */
    default boolean leads() {
        return view().leads();
    }

    /** The last known leader of the coordination group, possibly this node; null if unknown. Cheap to call. */
    default @Nullable ClusterNode leader() {
        return view().leader();
    }

    /**
     * Ensures that a request which needs leader-only state runs on the leader.
     *
     * @throws NotLeaderException if another node leads
     */
    default void requireLeader() {
        var leader = leader();
        if (leader != null && !leader.node().equals(node())) {
            throw new NotLeaderException(leader);
        }
    }

    /**
     * Whether this node heard from the leader within the last few heartbeat intervals; true on the leader. A stalled
     * leader still counts as the leader until another is elected.
     */
    default boolean hearsLeader() {
        return true;
    }

    /** Describes the blocked link between this node and the leader, which serves other nodes; null if there is none. */
    default @Nullable String leaderObstacle() {
        return null;
    }

    /** Whether the other nodes find that this one responds slowly. */
    default boolean respondsSlowly() {
        return false;
    }

    /** Why this node does not vote with its disk, and the remedy; null if nothing is to be done about its disk. */
    default @Nullable String abstention() {
        return null;
    }

    /** Why this node is unready because of blocked links to leaders, or an impairment; null if it is not. */
    default @Nullable String isolation() {
        return null;
    }

    /** Whether this node is a spare, and so has no replica of the cluster state; cheap. */
    default boolean isSpare() {
        return false;
    }

    /** Whether this node is stopping, and so must end the waits and streams that it forwards. */
    default boolean endsForwardedWaits() {
        return false;
    }

    /** The number of changes of the group's leader that this node has seen since it started. */
    default long leaderChanges(String group) {
        return 0;
    }
}

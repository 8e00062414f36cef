package io.holdfast.cluster;

import io.holdfast.core.Payload;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Request;
import io.holdfast.core.Topic;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The interface to one data group, which replicates queues and caches. It works the same on every node: requests that
 * only the group's leader can carry out are forwarded to it in one hop. Calls block; they are made on virtual threads.
 * Every method but {@link #confirmTerm} may throw a {@link ClusterException}, which is never a {@link
 * NotLeaderException}: clients are never redirected.
 */
public interface DataGroup {

    String name();

    /** Whether this node leads the group; cheap. It may refuse requests while it hands over leadership. */
    boolean leads();

    /**
     * Runs the listener once, when this node next begins to lead or applies an entry as the leader; never if it has no
     * copy now. The listener must not block, and is registered only once however often it is passed.
     */
    default void onLeaderProgress(Runnable listener) {}

    /** Whether this node has a copy of the group's state. */
    boolean isHere();

    /** The leader of the group as far as this node knows, possibly itself; null if it knows none. */
    @Nullable
    ClusterNode leader();

    /** Throws a {@link NoLeaderException} if a blocked link separates this node from the leader, so that retries are futile. */
    default void requireLink() {}

    /**
     * Commits and applies the request through the group's leader, on whichever node that is, and returns its result.
     *
     * @throws NoLeaderException nothing was changed; the group has no leader, or it could not be reached
     * @throws OverloadedException nothing was changed; too many requests are in flight
     * @throws OutcomeUnknownException the request may or may not be applied; repeat it under the same key
     */
    default DataGroupReply submit(Request request) {
        return submit(request, Payload.NONE);
    }

    /**
     * Like {@link #submit(Request)}, with a note for the {@link ProposalGate} at the leader.
     *
     * @param note empty if there is none
     */
    DataGroupReply submit(Request request, Payload note);

    /**
     * Like {@link #submit(Request)}, but for the node's internal requests, such as lease renewals. They use reserved
     * capacity, so client load cannot block them.
     */
    default DataGroupReply submitOwn(Request request) {
        return submit(request);
    }

    /** Like {@link #submit(Request)}, but never predicts the result, so that requests in flight are applied first. */
    default DataGroupReply submitToLog(Request request) {
        return submit(request);
    }

    /** Reads linearizably, from this node's copy if it has one, otherwise from the leader's. */
    <A extends RemoteQueryResult> A ask(RemoteQuery<A> remoteQuery);

    /**
     * Returns the term in which this node leads the group. Waits until a majority has confirmed, after the call, that
     * this node still leads, and until its copy has applied everything that was acknowledged before.
     *
     * @throws NotLeaderException another node leads
     * @throws NoLeaderException no majority confirms it now
     */
    default long confirmTerm() {
        throw new NoLeaderException("the term of " + name() + " cannot be confirmed");
    }

    /**
     * Confirms the term on behalf of another member: if the confirmation that this member sent with its request makes
     * a majority together with this node, no other member is asked.
     */
    default long confirmTerm(@Nullable TermConfirmation asker) {
        return confirmTerm();
    }

    /** A confirmation of this node's current term in the group; null if the node is not a member. */
    default @Nullable TermConfirmation ownTermConfirmation() {
        return null;
    }

    /**
     * How often this node has learned that a replica of the group has diverged. When the number changes, copies that
     * may have come from that replica have to be dropped.
     */
    default long divergences() {
        return 0;
    }

    /** Reads this node's copy without a barrier, so the result may be stale; null if it has no copy. */
    <A extends RemoteQueryResult> @Nullable A askLocal(RemoteQuery<A> remoteQuery);

    /**
     * Registers a waiter for the next event on the topic. Without a local replica there are no events, and the wait
     * ends after a short polling interval.
     */
    Parked park(Topic topic);

    /** The events of this node's copy; null if it has no copy. */
    @Nullable
    EventFeed events();

    /** A registered waiter for a topic. Register before reading the state, so that no event in between is missed. */
    interface Parked extends AutoCloseable {

        /** Waits for an event; false if none came within this time. */
        boolean await(Duration timeout) throws InterruptedException;

        @Override
        void close();
    }
}

package io.holdfast.raft;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.cluster.EventFeed;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.OutcomeUnknownException;
import io.holdfast.cluster.TermConfirmation;
import io.holdfast.cluster.TopicWaiters;
import io.holdfast.core.Payload;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Request;
import io.holdfast.core.Topic;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.ReplicaExecution;
import io.holdfast.raft.peer.LeaderCalls;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.ResponseBacklog;
import io.holdfast.session.SessionCommand.AdvanceSequence;
import io.holdfast.wire.Codec;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Provides access to one data group: sends requests to the group's leader, whichever node that is. See
 * docs/internals/routing.md.
 */
final class RoutedDataGroup implements DataGroup {

    /** How often a waiting request polls on a node that has no replica, and so is not notified of changes. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final LeaderRequest.Dependencies context;
    private final Codec codec;
    private final Duration readTimeout;
    private final LongSupplier divergences;

    RoutedDataGroup(LeaderRequest.Dependencies context, Codec codec, Duration readTimeout, LongSupplier divergences) {
        this.divergences = divergences;
        this.context = context;
        this.codec = codec;
        this.readTimeout = readTimeout;
    }

    @Override
    public String name() {
        return context.group();
    }

    /** This node's replica, if it is in service; otherwise null. */
    private @Nullable LocalGroup here() {
        var here = context.here().get();
        return here != null && here.isInService() ? here : null;
    }

    @Override
    public boolean leads() {
        var here = here();
        return here != null && here.leads();
    }

    @Override
    public void onLeaderProgress(Runnable listener) {
        var here = here();
        if (here != null) {
            here.leaderTasks().onLeaderProgress(listener);
        }
    }

    @Override
    public long divergences() {
        return divergences.getAsLong();
    }

    @Override
    public boolean isHere() {
        return here() != null;
    }

    @Override
    public @Nullable ClusterNode leader() {
        return context.leader();
    }

    @Override
    public void requireLink() {
        context.links().require(name());
    }

    @Override
    public DataGroupReply submit(Request request, Payload note) {
        return submit(request, note, context.leaderCalls(), false);
    }

    @Override
    public DataGroupReply submitToLog(Request request) {
        return submit(request, Payload.NONE, context.leaderCalls(), true);
    }

    @Override
    public DataGroupReply submitOwn(Request request) {
        return submit(request, Payload.NONE, context.leaderCalls().own(), false);
    }

    /**
     * Commits an entry that changes nothing, and can therefore be repeated after a leader change.
     *
     * @return the leader that committed it; null if it was this node
     */
    @Nullable
    ClusterNode commitNoOp() {
        var call = new LeaderRequest(context, context.properties().requestTimeout());
        call.run(proposal(Request.unkeyed(new AdvanceSequence(0)), Payload.NONE, true, false));
        return call.responder();
    }

    private DataGroupReply submit(Request request, Payload note, LeaderCalls leaderCalls, boolean mustLog) {
        var call =
                new LeaderRequest(context.by(leaderCalls), context.properties().requestTimeout());
        var reply = call.run(proposal(request, note, request.key() != null, mustLog));
        if (call.isUncertain() && !reply.replayed() && request.isRepeatedAfter(reply.result())) {
            // The rejection was not stored, so it does not stop a delayed attempt.
            throw new OutcomeUnknownException("an attempt was not confirmed, and its repetition was rejected for now");
        }
        return reply;
    }

    private LeaderRequest.Task<DataGroupReply> proposal(
            Request request, Payload note, boolean isRepeatable, boolean mustLog) {
        var bytes = codec.encodeRequest(request);
        return new LeaderRequest.Task<>(
                isRepeatable,
                bytes.length + note.bytes().length,
                (group, repeated) -> new ReplicaExecution(group).execute(request, bytes, note, repeated || mustLog),
                repeated -> new PeerRequest.Propose(name(), new Payload(bytes), repeated || mustLog, note),
                RoutedDataGroup::replyIn);
    }

    private static @Nullable DataGroupReply replyIn(PeerResponse answer) {
        return answer instanceof PeerResponse.Executed executed
                ? new DataGroupReply(
                        executed.result(),
                        executed.sequence(),
                        executed.replayed(),
                        executed.attachment(),
                        executed.note())
                : null;
    }

    @Override
    public <A extends RemoteQueryResult> A ask(RemoteQuery<A> remoteQuery) {
        var here = here();
        if (here != null) {
            try {
                return typed(new ReplicaExecution(here).query(remoteQuery));
            } catch (RuntimeException e) {
                if (here.isInService()) {
                    throw e;
                }
            }
        }
        // This node has no replica, or lost it meanwhile.
        return askElsewhere(remoteQuery);
    }

    private <A extends RemoteQueryResult> A askElsewhere(RemoteQuery<A> remoteQuery) {
        try {
            return typed(new LeaderRequest(context, readTimeout)
                    .run(new LeaderRequest.Task<>(
                            true,
                            0,
                            (group, _) -> new ReplicaExecution(group).query(remoteQuery),
                            _ -> new PeerRequest.Inquire(name(), remoteQuery),
                            answer -> answer instanceof PeerResponse.Answered answered ? answered.answer() : null)));
        } catch (OutcomeUnknownException e) {
            throw new NoLeaderException(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public long confirmTerm() {
        return confirmTerm(null);
    }

    @Override
    public long confirmTerm(@Nullable TermConfirmation asker) {
        var here = here();
        if (here == null) {
            throw new NoLeaderException("this node has no replica of " + name());
        }
        return here.confirmTerm(asker);
    }

    @Override
    public @Nullable TermConfirmation ownTermConfirmation() {
        var here = here();
        return here == null ? null : here.ownTermConfirmation();
    }

    @Override
    public <A extends RemoteQueryResult> @Nullable A askLocal(RemoteQuery<A> remoteQuery) {
        ResponseBacklog.awaitRoom();
        var here = here();
        if (here == null) {
            return null;
        }
        try {
            return typed(new ReplicaExecution(here).answerLocal(remoteQuery));
        } catch (RuntimeException e) {
            if (here.isMember()) {
                throw e;
            }
            return null;
        }
    }

    @SuppressWarnings("unchecked") // the query's type parameter determines the result type
    private static <A extends RemoteQueryResult> A typed(RemoteQueryResult remoteQueryResult) {
        return (A) remoteQueryResult;
    }

    @Override
    public Parked park(Topic topic) {
        var here = here();
        return here == null ? new PollingWaiter() : new TopicWaiter(here.state().topicWaiters(), topic);
    }

    @Override
    public @Nullable EventFeed events() {
        var here = here();
        return here == null ? null : here.state().feed();
    }

    private static final class PollingWaiter implements Parked {

        @Override
        public boolean await(Duration timeout) throws InterruptedException {
            Thread.sleep(timeout.compareTo(POLL_INTERVAL) < 0 ? timeout : POLL_INTERVAL);
            return false;
        }

        @Override
        public void close() {
            // nothing to release
        }
    }

    private static final class TopicWaiter implements Parked {
        private final TopicWaiters pending;
        private final Topic topic;
        private final TopicWaiters.Parked parked;

        private TopicWaiter(TopicWaiters pending, Topic topic) {
            this.pending = pending;
            this.topic = topic;
            this.parked = pending.park(topic);
        }

        @Override
        public boolean await(Duration timeout) throws InterruptedException {
            return parked.await(timeout.toNanos());
        }

        @Override
        public void close() {
            pending.leave(topic, parked);
        }
    }
}

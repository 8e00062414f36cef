package io.holdfast.raft.group;

import io.holdfast.cluster.DataGroupReply;
import io.holdfast.cluster.LeaderResponder;
import io.holdfast.core.FanOutCommand;
import io.holdfast.core.Payload;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.raft.peer.ResponseBacklog;
import org.jspecify.annotations.Nullable;

/** Executes requests and queries on the leader of a data group, for this node or another. */
public final class ReplicaExecution implements LeaderResponder.LeaderContext {

    private final LocalGroup group;

    public ReplicaExecution(LocalGroup group) {
        this.group = group;
    }

    /**
     * Answers the request without the log if its result is certain and changes nothing; otherwise commits and applies
     * it.
     *
     * @param bytes the request as it is encoded in the log
     * @param note for the group's gate; empty if there is none
     * @param mustLog whether the result may depend on a request in flight, such as an earlier attempt
     */
    public DataGroupReply execute(Request request, byte[] bytes, Payload note, boolean mustLog) {
        var predicted = mustLog ? null : answerWithoutLog(request);
        if (predicted != null) {
            return new DataGroupReply(predicted, 0, false, null);
        }
        var responderResult = answerFromResponders(request);
        if (responderResult != null) {
            return new DataGroupReply(responderResult, 0, false, null);
        }
        var admission = group.fit(request, bytes);
        if (request.command() instanceof FanOutCommand publication) {
            // Only the state can name the queues that receive it.
            group.state().read(replica -> {
                replica.countGrowth(publication, group.meter().resources());
                return null;
            });
        }
        var pass = group.admit(admission.request(), note);
        var outcome = group.submit(admission.request(), admission.encoding().bytes(), pass);
        ResponseBacklog.awaitRoom();
        var attachment = group.state().read(replica -> replica.attachment(request.command(), outcome.result()));
        return new DataGroupReply(
                outcome.result(),
                outcome.sequence(),
                outcome.replayed(),
                attachment,
                pass == null ? Payload.NONE : pass.note());
    }

    /**
     * The result from the first responder that handles the request; null if none does, or if the request is a retry
     * with a stored result.
     */
    private @Nullable Result answerFromResponders(Request request) {
        if (group.responders().isEmpty() || group.state().read(replica -> replica.isAnswered(request))) {
            return null;
        }
        for (var responder : group.responders()) {
            var result = responder.answer(this, request);
            if (result != null) {
                return result;
            }
        }
        return null;
    }

    @Override
    public long term() {
        return group.leaderTerm();
    }

    @Override
    public RemoteQueryResult ask(RemoteQuery<?> remoteQuery) {
        return answerLocal(remoteQuery);
    }

    /**
     * Predicts the result before and after the read barrier, so that unpredictable requests do not pay for the
     * barrier.
     */
    private @Nullable Result answerWithoutLog(Request request) {
        if (!group.leads()) {
            throw group.whyNotLeader();
        }
        if (predictResult(request) == null) {
            return null;
        }
        group.awaitFresh();
        return predictResult(request);
    }

    private @Nullable Result predictResult(Request request) {
        long now = group.nowMillis();
        return group.state().read(replica -> replica.answerWithoutLog(request, now));
    }

    /** Answers from this node's replica once it is up to date (a linearizable read). */
    public RemoteQueryResult query(RemoteQuery<?> remoteQuery) {
        group.awaitFresh();
        ResponseBacklog.awaitRoom();
        return answerLocal(remoteQuery);
    }

    /** Answers from this node's replica as it is, which may be stale. */
    public RemoteQueryResult answerLocal(RemoteQuery<?> remoteQuery) {
        long now = group.nowMillis();
        return group.state().read(replica -> replica.query(remoteQuery, now));
    }
}

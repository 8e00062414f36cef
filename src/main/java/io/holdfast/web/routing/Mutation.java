package io.holdfast.web.routing;

import io.holdfast.core.Rejection;
import io.holdfast.core.Result;
import io.holdfast.web.Api;
import io.holdfast.web.BufferedRequest;
import io.holdfast.web.Caller;
import io.holdfast.web.CapacityProblems;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemType;
import io.holdfast.web.RefusalException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.RequestTrace;
import jakarta.servlet.http.HttpServletResponse;
import java.util.function.Function;
import java.util.function.LongFunction;

/** The parts of handling a mutating request that all Raft groups share: fingerprint, replay and rejection. */
public abstract class Mutation {

    final BufferedRequest bufferedRequest;
    final HttpServletResponse response;
    private final LogPositions logPositions;
    private final RequestTrace trace;
    private String fingerprinted = "";

    Mutation(BufferedRequest bufferedRequest, HttpServletResponse response) {
        this.bufferedRequest = bufferedRequest;
        this.response = response;
        this.logPositions = LogPositions.on(bufferedRequest);
        this.trace = RequestTrace.of(bufferedRequest);
    }

    public final Caller caller() {
        return Caller.of(bufferedRequest);
    }

    /** Adds header options to the request's fingerprint, which already covers path, query and body. */
    public final void addToFingerprint(String more) {
        fingerprinted += more + '\n';
    }

    /** Marks the response as a replay of an earlier one. */
    public final void replayed() {
        response.setHeader(Api.REPLAYED, "true");
    }

    /** The exception with which a controller refuses this request. */
    public final RefusalException refuse(Problem problem) {
        return new RefusalException(problem);
    }

    /** Submits a request to the group, in a span that ends when the request has been applied. */
    final <R> R commit(String group, LongFunction<R> submit, Function<R, Result> resultOf) {
        return trace.span("commit", group, () -> withFingerprint(submit, resultOf));
    }

    /**
     * Submits with the request's fingerprint. If the key is reported as reused, tries the alternative fingerprint: an
     * earlier attempt may have been stored at feature level 1.
     */
    private <R> R withFingerprint(LongFunction<R> submit, Function<R, Result> resultOf) {
        var reply = submit.apply(bufferedRequest.fingerprint(fingerprinted));
        return resultOf.apply(reply) instanceof Rejection.KeyReused && bufferedRequest.hasTwoForms()
                ? submit.apply(bufferedRequest.alternativeFingerprint(fingerprinted))
                : reply;
    }

    /**
     * Records the log position of a result.
     *
     * @throws ProblemException if the result is a rejection
     */
    final void accept(String group, long sequence, Result result) {
        logPositions.note(group, sequence);
        if (result instanceof Rejection rejection) {
            throw new ProblemException(problem(rejection));
        }
    }

    static Problem problem(Rejection rejection) {
        return switch (rejection) {
            case Rejection.SessionGone(var session) ->
                Problem.of(
                                ProblemType.SESSION_GONE,
                                "session " + session + " has ended or never existed, and everything it held has been"
                                        + " released; open another one and acquire again")
                        .with("session", session.toString());
            case Rejection.SessionForeign(var session) -> Caller.notYours("session " + session);
            case Rejection.KeyReused(var key) ->
                Problem.of(
                        ProblemType.KEY_REUSED,
                        RequestInput.quoted(key) + " was used for another request; use a new " + Api.IDEMPOTENCY_KEY
                                + " for a new request");
            case Rejection.SessionTaken(var session) ->
                Problem.of(
                        ProblemType.SESSION_TAKEN,
                        "the node generated the id " + session + " for two sessions; nothing was changed, and the same"
                                + " request under a new " + Api.IDEMPOTENCY_KEY + " gets a new id");
            case Rejection.GuardFailed(var guard) ->
                Problem.of(
                                ProblemType.GUARD_FAILED,
                                guard.token() + " is not the current token of " + guard.lock()
                                        + ": the lock was lost or released; nothing was changed")
                        .with("lock", guard.lock())
                        .with("token", Long.toString(guard.token()));
            case Rejection.GuardUnconfirmed _ ->
                CapacityProblems.overloaded(
                        "the fencing token could not be confirmed in time; nothing was changed, try again");
            case Rejection.FencesExhausted(int limit) ->
                Problem.of(
                                ProblemType.FENCE_LIMIT,
                                "tokens of " + limit
                                        + " locks are stored in this group, which is the limit; nothing was"
                                        + " changed, and If-Fence cannot name any additional lock"
                                        + " until all nodes are upgraded")
                        .with("limit", limit);
            case Rejection.SessionsExhausted(int limit) ->
                Problem.of(
                                ProblemType.SESSION_LIMIT,
                                "there are " + limit
                                        + " sessions, which is the limit; end some, or wait until some expire")
                        .with("limit", limit);
        };
    }
}

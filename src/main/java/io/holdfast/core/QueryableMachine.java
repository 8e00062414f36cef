package io.holdfast.core;

import org.jspecify.annotations.Nullable;

/** A machine that other nodes can query, and that can answer some commands at the leader without a log entry. */
public interface QueryableMachine<C extends Command> {

    /** Answers a query from the current state of this copy. It must be quick, change nothing and return copies. */
    RemoteQueryResult query(RemoteQuery<?> remoteQuery, long nowMillis);

    /**
     * The result of the command, if that is certain now and the command would change nothing; null if it has to be
     * applied. Keeps commands without effect out of the log, such as a receive from an empty queue.
     */
    default @Nullable Result answerWithoutLog(C command, long nowMillis) {
        return null;
    }

    /**
     * Predicts rejections without a log entry. Called only for requests that the client cannot retry with the same
     * idempotency key, so the rejection need not be stored.
     */
    default @Nullable Result rejectWithoutLog(C command, long nowMillis) {
        return null;
    }

    /**
     * Data that is returned along with this result of the command, such as message bodies; null if there is none.
     * Called after the command was applied, which may be long ago if the request is a retry.
     */
    @Nullable
    RemoteQueryResult attachment(C command, Result result);
}

package io.holdfast.cluster;

import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import org.jspecify.annotations.Nullable;

/**
 * Answers requests at the leader of a data group from soft state, which is not in the log and ends with the leader's
 * term. Called for every request that is not a retry, by many threads at once.
 */
public interface LeaderResponder {

    /** The result of the request without a log entry; null if the request has to go through the log. */
    @Nullable
    Result answer(LeaderContext leaderContext, Request request);

    /** The leader on which the request arrived. */
    interface LeaderContext {

        /** The term in which this node leads the group, or believes it does. */
        long term();

        /** Reads the leader's copy without a barrier. */
        RemoteQueryResult ask(RemoteQuery<?> remoteQuery);
    }
}

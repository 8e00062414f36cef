package io.holdfast.replica;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.Request;
import io.holdfast.core.Since;
import java.util.List;

/**
 * One entry of the replicated log: a batch of requests with the leader's time. An entry without requests only advances
 * the time.
 *
 * @param millis the leader's cluster time
 * @param wallMillis the leader's wall clock, since the Unix epoch; 0 if it was not recorded. It dates the entry's events,
 *     and has no effect on the state.
 */
public record LogEntry(
        long millis,
        List<Request> requests,
        @Since(FeatureBound.SAFE_DEFAULTS) long wallMillis) {

    /** Creates an entry without a reading of the wall clock. */
    public LogEntry(long millis, List<Request> requests) {
        this(millis, requests, 0);
    }

    public LogEntry {
        requests = List.copyOf(requests);
    }
}

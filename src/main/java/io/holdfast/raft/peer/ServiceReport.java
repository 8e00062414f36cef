package io.holdfast.raft.peer;

import io.holdfast.cluster.Symptom;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node has measured of itself and of other nodes. See docs/internals/reachability.md.
 *
 * @param isBusy whether it has just started or has more work than processors, which explains slow responses
 * @param isPaused whether most of its recent checks were late, because its process was not running
 * @param portWaitMillis for how long its connection to its own HTTP port has been waiting
 * @param stallMillis for how long one of its groups has been waiting for the disk; -1 if it has no replica
 * @param recentStallMillis the sum of such waits in the last 8 s
 * @param syncMillis the median of its recent log syncs; -1 if there were too few
 * @param auditFailure why it cannot write its audit trail; null if it can
 */
public record ServiceReport(
        boolean isBusy,
        boolean isPaused,
        boolean forwardsRequests,
        long portWaitMillis,
        long stallMillis,
        long recentStallMillis,
        long syncMillis,
        @Nullable String auditFailure,
        List<ProbeResult> probes) {

    /**
     * The outcome of the recent probes of one node.
     *
     * @param delayMillis the delay, beyond that of the link, which a quarter of the responses had
     * @param failedRounds for how many consecutive rounds no probe has succeeded, although the node was running
     * @param isSteady whether probes have succeeded for long enough that every other observer has tried again
     * @param failure null if the latest probe has succeeded
     */
    public record ProbeResult(
            String node,
            long delayMillis,
            int failedRounds,
            boolean isSteady,
            @Nullable Symptom failure) {}
}

package io.holdfast.raft.peer;

import io.holdfast.cluster.Symptom;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Since;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a node has measured of itself and of other nodes. See docs/internals/reachability.md.
 *
 * @param isCold whether it has just started
 * @param isPaused unused; it remains for the encoding of feature level 9
 * @param portWaitMillis for how long its connection to its own HTTP port has been waiting
 * @param hadBacklog whether such a wait was long in the last seconds, so that its port may have dropped connections
 * @param stallMillis for how long one of its groups has been waiting for the disk; -1 if it has no replica
 * @param recentStallMillis the sum of such waits in the last 8 s
 * @param syncMillis the median of its recent log syncs; -1 if there were too few
 * @param fastestSyncMillis unused, like {@code isPaused}
 * @param auditFailure why it cannot write its audit trail; null if it can
 * @param requests null during an upgrade
 */
public record ServiceReport(
        boolean isCold,
        boolean isPaused,
        Cpu cpu,
        Threads threads,
        boolean forwardsRequests,
        long portWaitMillis,
        boolean hadBacklog,
        long stallMillis,
        long recentStallMillis,
        long syncMillis,
        long fastestSyncMillis,
        @Nullable String auditFailure,
        List<ProbeResult> probes,
        @Since(FeatureBound.REQUEST_REPORTS) @Nullable Requests requests) {

    /** Whether its start or its load explains slow responses. */
    public boolean isBusy() {
        return isCold || cpu.load() != Load.NORMAL;
    }

    public Optional<ProbeResult> probeOf(String node) {
        return probes.stream().filter(result -> result.node().equals(node)).findFirst();
    }

    public List<String> servedKinds() {
        return requests == null ? List.of() : requests.served();
    }

    public @Nullable String requestFailure() {
        return requests == null ? null : requests.failure();
    }

    /**
     * The outcomes of the requests of clients.
     *
     * @param served the kinds that the node has served in its latest round
     * @param failure describes a kind that keeps failing here while another node serves it; null if there is none
     */
    public record Requests(List<String> served, @Nullable String failure) {}

    /** @param percent the share of one processor that the process gets when it has work; -1 if it is unknown */
    public record Cpu(Load load, int percent) {

        public static final Cpu UNKNOWN = new Cpu(Load.NORMAL, -1);

        public boolean isShort() {
            return load == Load.CONSTRAINED || load == Load.STARVED;
        }
    }

    /** How the work of a node compares with its CPU time. */
    public enum Load {
        NORMAL,
        /** It has more work than processors. */
        SATURATED,
        /** It is saturated on a fraction of a processor. */
        CONSTRAINED,
        /** Like {@link #CONSTRAINED}; only nodes of feature level 9 report it. */
        STARVED
    }

    /** Whether a node has the threads that it needs. */
    public enum Threads {
        AVAILABLE,
        /** It cannot start a thread. */
        EXHAUSTED,
        /** It can start threads again, but Raft lacks one until the node restarts. */
        LOST
    }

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

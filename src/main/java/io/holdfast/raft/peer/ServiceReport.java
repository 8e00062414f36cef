package io.holdfast.raft.peer;

import io.holdfast.cluster.Symptom;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node has measured of itself and of other nodes. See docs/internals/reachability.md.
 *
 * @param isCold whether it has just started
 * @param isPaused whether most of its recent checks were late, because its process was not running
 * @param portWaitMillis for how long its connection to its own HTTP port has been waiting
 * @param hadBacklog whether such a wait was long in the last seconds, so that its port may have dropped connections
 * @param stallMillis for how long one of its groups has been waiting for the disk; -1 if it has no replica
 * @param recentStallMillis the sum of such waits in the last 8 s
 * @param syncMillis the median of its recent log syncs; -1 if there were too few
 * @param fastestSyncMillis their minimum, which a shortage of CPU time does not raise; -1 if there were too few
 * @param auditFailure why it cannot write its audit trail; null if it can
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
        List<ProbeResult> probes) {

    /** Whether its start or its load explains slow responses. */
    public boolean isBusy() {
        return isCold || cpu.load() == Load.SATURATED || isConstrained();
    }

    /** Whether its load also explains pauses and timeouts. */
    public boolean isConstrained() {
        return cpu.load() == Load.CONSTRAINED;
    }

    public boolean isStarved() {
        return cpu.load() == Load.STARVED;
    }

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
        /** It is saturated on a fraction of a processor, and the other nodes are not known to get much more. */
        CONSTRAINED,
        /** It is saturated on a fraction of a processor, and most other nodes get much more. */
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

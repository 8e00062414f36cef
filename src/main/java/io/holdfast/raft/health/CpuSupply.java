package io.holdfast.raft.health;

import static io.holdfast.raft.health.ServiceMeasurement.CHECK_MILLIS;
import static io.holdfast.raft.health.ServiceMeasurement.SETTLING_MILLIS;

import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.diagnosis.FindingSubject;
import io.holdfast.raft.peer.ServiceReport.Cpu;
import io.holdfast.raft.peer.ServiceReport.Load;
import java.util.Optional;

/** Detects that this process has more work than CPU time, and measures how much it then gets. Used by one thread. */
final class CpuSupply {

    /** A node is saturated if it was behind in this many of the last 32 checks. */
    private static final int BEHIND_CHECKS = 8;

    /** With less of a processor, load alone can also delay writes to the disk. */
    private static final int AMPLE_PERCENT = 60;

    private int behindChecks;
    private long saturatedForMillis;
    private long behindMillis;
    private long usedMillis;

    /**
     * @param millis the time since the previous check, which is long if the process was paused or throttled
     * @param cpuMillis the CPU time that the process has used since then
     * @param hasBacklog whether threads are waiting for a processor
     */
    Cpu check(long millis, long cpuMillis, boolean hasBacklog) {
        int checks = Math.clamp(millis / CHECK_MILLIS, 1, BEHIND_CHECKS);
        behindChecks <<= checks;
        if (hasBacklog || 2 * millis >= 3 * CHECK_MILLIS) {
            behindChecks |= (1 << checks) - 1;
            behindMillis += millis - behindMillis * checks / BEHIND_CHECKS;
            usedMillis += cpuMillis - usedMillis * checks / BEHIND_CHECKS;
        }
        boolean isSaturated = Integer.bitCount(behindChecks) >= BEHIND_CHECKS;
        saturatedForMillis = isSaturated ? SETTLING_MILLIS : saturatedForMillis - CHECK_MILLIS;
        if (saturatedForMillis <= 0) {
            return Cpu.UNKNOWN;
        }
        int percent = (int) (100 * usedMillis / Math.max(1, behindMillis));
        return new Cpu(percent < AMPLE_PERCENT ? Load.CONSTRAINED : Load.SATURATED, percent);
    }

    /** A shortage is no verdict, because the leader has the most work: its successor might be just as short. */
    static Optional<Finding> finding(String node, Cpu cpu) {
        if (!cpu.isShort() || 2 * cpu.percent() > AMPLE_PERCENT) {
            return Optional.empty();
        }
        return Optional.of(
                new Finding(
                        FindingCode.CPU_LOW,
                        FindingSubject.node(node),
                        "%s is throttled or paused, and gets only %d %% of a CPU core.".formatted(node, cpu.percent()),
                        "Raise its CPU limit. Otherwise check its machine for other load, swapping and long garbage collections."));
    }
}

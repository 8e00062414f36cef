package io.holdfast.raft.health;

import io.holdfast.raft.peer.ServiceReport.Cpu;
import io.holdfast.raft.peer.ServiceReport.Load;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * Tells a node that has the load from one that is denied CPU time. Both fall behind, so it compares the CPU time that each
 * process gets when it has work. Used by one thread, four times a second.
 */
final class CpuSupply {

    /** A longer time between two checks shows that the process was paused or throttled. */
    private static final long PUNCTUAL_STEP_MILLIS = 350;

    /** A process is repeatedly paused if this many of the last 8 checks were late. */
    private static final int LATE_CHECKS = 6;

    /** Fewer suffice once it is known to be starved, because clients soon give up the locks of such a leader. */
    private static final int STARVED_LATE_CHECKS = 2;

    /** A node is saturated if it was behind in this many of the last 32 checks. */
    private static final int BEHIND_CHECKS = 8;

    /** With less of a processor, load alone can delay a response beyond any timeout. */
    private static final int AMPLE_PERCENT = 60;

    private static final int STARVED_FACTOR = 3;

    /** The benchmark has one thread, so it cannot show that a node with more than this is starved. */
    private static final int STARVED_PERCENT_MAX = 30;

    /**
     * The time from one check to the next.
     *
     * @param cpuMillis the CPU time that the process has used
     * @param hasBacklog whether threads were waiting for a processor at its end
     */
    record Step(long millis, long cpuMillis, boolean hasBacklog) {}

    private final IntSupplier benchmark;
    private final Deque<Step> stepsBehind = new ArrayDeque<>();
    private int behindChecks;
    private int lateChecks;
    private boolean isStarved;

    /** @param benchmark see {@link CpuBenchmark#percent} */
    CpuSupply(IntSupplier benchmark) {
        this.benchmark = benchmark;
    }

    void record(Step step) {
        boolean isLate = step.millis() >= PUNCTUAL_STEP_MILLIS;
        boolean isBehind = isLate || step.hasBacklog();
        lateChecks = ((lateChecks << 1) | (isLate ? 1 : 0)) & 0xFF;
        behindChecks = (behindChecks << 1) | (isBehind ? 1 : 0);
        if (isBehind) {
            stepsBehind.addLast(step);
        }
        if (stepsBehind.size() > Math.min(BEHIND_CHECKS, Integer.bitCount(behindChecks))) {
            stepsBehind.removeFirst();
        }
    }

    boolean isPaused() {
        return Integer.bitCount(lateChecks) >= (isStarved ? STARVED_LATE_CHECKS : LATE_CHECKS);
    }

    /** @param others the reports of the other running nodes */
    Cpu compare(List<Cpu> others) {
        isStarved = false;
        if (!isSaturated()) {
            boolean isNeeded = others.stream()
                    .anyMatch(other -> other.load() != Load.NORMAL && other.percent() <= STARVED_PERCENT_MAX);
            return new Cpu(Load.NORMAL, isNeeded ? benchmark.getAsInt() : -1);
        }
        int percent = percentWhileBehind();
        if (percent >= AMPLE_PERCENT) {
            return new Cpu(Load.SATURATED, percent);
        }
        // A node that is almost as short of CPU time would be no better leader.
        long faster = others.stream()
                .filter(other -> other.percent() > Math.max(STARVED_PERCENT_MAX, STARVED_FACTOR * percent))
                .count();
        isStarved = percent <= STARVED_PERCENT_MAX && 2 * faster > others.size();
        return new Cpu(isStarved ? Load.STARVED : Load.CONSTRAINED, percent);
    }

    /** Half of the pauses suffice, so that the others have measured by the time that a verdict is due. */
    private boolean isSaturated() {
        return Integer.bitCount(behindChecks) >= BEHIND_CHECKS || 2 * Integer.bitCount(lateChecks) >= LATE_CHECKS;
    }

    private int percentWhileBehind() {
        long cpuMillis = stepsBehind.stream().mapToLong(Step::cpuMillis).sum();
        long millis = stepsBehind.stream().mapToLong(Step::millis).sum();
        return (int) (100 * cpuMillis / Math.max(1, millis));
    }
}

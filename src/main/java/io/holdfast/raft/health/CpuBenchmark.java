package io.holdfast.raft.health;

import com.sun.management.OperatingSystemMXBean;
import io.holdfast.concurrent.PlatformThreads;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

/**
 * Measures how much CPU time this process can get, by keeping one thread busy. Unlike reading a quota, that also covers
 * other processes and the hypervisor. Used by one thread.
 */
final class CpuBenchmark {

    /** Several periods of a CPU quota, which are 100 ms by default. */
    private static final long RUN_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** Longer than the interval, so that a result lasts until the next is known. */
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(17);

    private static final OperatingSystemMXBean SYSTEM =
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

    private long startedNanos = System.nanoTime() - VALID_NANOS;
    private volatile int percent = -1;

    static long processCpuNanos() {
        return SYSTEM.getProcessCpuTime();
    }

    /** Returns a recent result as a percentage of one processor, or -1. Starts a run in the background if one is due. */
    int percent() {
        long ageNanos = System.nanoTime() - startedNanos;
        if (ageNanos >= VALID_NANOS) {
            percent = -1;
        }
        if (ageNanos >= INTERVAL_NANOS) {
            startedNanos += ageNanos;
            PlatformThreads.start("cpu-benchmark", this::run);
        }
        return percent;
    }

    private void run() {
        long start = System.nanoTime();
        long cpuNanos = processCpuNanos();
        long elapsedNanos;
        do {
            elapsedNanos = System.nanoTime() - start;
        } while (elapsedNanos < RUN_NANOS);
        percent = (int) (100 * (processCpuNanos() - cpuNanos) / elapsedNanos);
    }
}

package io.holdfast.bench;

/**
 * The combined results of all threads of a load.
 *
 * @param operations the number of completed lock cycles, messages or calls
 * @param deliveries the latencies from producer to consumer; unknown for loads without messages
 * @param cpu the CPU time that was used meanwhile
 */
record Measurement(long operations, double seconds, Latencies latencies, Latencies deliveries, CpuClock.Reading cpu) {

    static final Measurement NONE = new Measurement(
            0, 0, Latencies.UNKNOWN, Latencies.UNKNOWN, new CpuClock.Reading(Double.NaN, Double.NaN, Double.NaN));

    double perSecond() {
        return seconds == 0 ? 0 : operations / seconds;
    }

    /** The servers' CPU time for one operation. */
    double serverMillis() {
        return cpu.servers() * 1_000 / operations;
    }

    /** The load generator's CPU time for one operation. */
    double clientMillis() {
        return cpu.client() * 1_000 / operations;
    }

    /** The share of the machine that other programs used, from 0 to 1. */
    double othersShare() {
        return cpu.others() / seconds / CpuClock.CORES;
    }
}

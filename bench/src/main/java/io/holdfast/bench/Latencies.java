package io.holdfast.bench;

import org.HdrHistogram.Histogram;

/** The distribution of a load's latencies, in milliseconds. */
record Latencies(double mean, double p50, double p95, double p99, double max) {

    static final Latencies UNKNOWN = new Latencies(Double.NaN, Double.NaN, Double.NaN, Double.NaN, Double.NaN);

    /** @param unfinishedNanos the age of the oldest operation that is not in the histogram because it had not ended */
    static Latencies of(Histogram nanos, long unfinishedNanos) {
        if (nanos.getTotalCount() == 0) {
            return UNKNOWN;
        }
        return new Latencies(
                nanos.getMean() / 1e6,
                nanos.getValueAtPercentile(50) / 1e6,
                nanos.getValueAtPercentile(95) / 1e6,
                nanos.getValueAtPercentile(99) / 1e6,
                Math.max(nanos.getMaxValue(), unfinishedNanos) / 1e6);
    }
}

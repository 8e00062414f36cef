package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Warms up a system: applies load in slices of time until its rate is level. With few processors, JIT compilation takes
 * minutes and raises the rate in steps, so half a minute without improvement may only be a plateau.
 */
final class BurnIn {

    /** For a JVM that has just started. */
    static final Duration SLICE = Duration.ofSeconds(20);

    /** For the first load of a primitive, on a JVM that has compiled its HTTP and consensus code. */
    static final Duration NEW_PRIMITIVE_SLICE = Duration.ofSeconds(10);

    /** For a load whose code has mostly been compiled. */
    static final Duration SHORT_SLICE = Duration.ofSeconds(5);

    /** For a load that the servers have already run, with other clients. */
    static final Duration REPEATED_LOAD_SLICE = Duration.ofSeconds(2);

    /** The number of slices whose rates are averaged. */
    private static final int WINDOW = 3;

    private static final double TOLERANCE = 0.05;

    /** Applies load for a given time. */
    interface Load {

        /** Returns the rate, in any unit; NaN if the load failed. */
        double rate(Duration time) throws IOException, InterruptedException;
    }

    private BurnIn() {}

    /** Returns whether the rate became level within the time limit. */
    static boolean run(Duration atMost, Duration slice, Load load) throws IOException, InterruptedException {
        var rates = new ArrayList<Double>();
        var left = atMost;
        while (left.isPositive() && !isLevel(rates)) {
            rates.add(load.rate(left.compareTo(slice) < 0 ? left : slice));
            left = left.minus(slice);
        }
        return isLevel(rates);
    }

    /** Whether the mean of the last three rates is within 5 % of the mean of the three before them. */
    static boolean isLevel(List<Double> rates) {
        int end = rates.size();
        if (end < 2 * WINDOW) {
            return false;
        }
        double earlier = sum(rates.subList(end - 2 * WINDOW, end - WINDOW));
        double later = sum(rates.subList(end - WINDOW, end));
        return Math.abs(later / earlier - 1) <= TOLERANCE;
    }

    private static double sum(List<Double> rates) {
        return rates.stream().mapToDouble(Double::doubleValue).sum();
    }
}

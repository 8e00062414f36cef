package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;

/**
 * Warms up a server: applies load until JIT compilation no longer reduces the cost per request. With few processors
 * this takes minutes, and the cost falls in steps, so half a minute without improvement may only be a plateau.
 */
final class BurnIn {

    static final Duration SLICE = Duration.ofSeconds(20);
    static final int FLAT_SLICES = 3;
    /** A time slice counts as an improvement only if its cost is below this fraction of the lowest cost so far. */
    static final double GAIN = 0.95;

    /** Applies load for a given time. */
    interface Load {

        /** Returns the cost of one request, in any unit. */
        double cost(Duration time) throws IOException, InterruptedException;
    }

    private BurnIn() {}

    static void run(Duration atMost, Load load) throws IOException, InterruptedException {
        double cheapest = Double.POSITIVE_INFINITY;
        var left = atMost;
        for (int flat = 0; flat < FLAT_SLICES && left.isPositive(); ) {
            var slice = left.compareTo(SLICE) < 0 ? left : SLICE;
            left = left.minus(slice);
            double cost = load.cost(slice);
            flat = cost < cheapest * GAIN ? 0 : flat + 1;
            cheapest = Math.min(cheapest, cost);
        }
    }
}

package io.holdfast.bench;

import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * Generates Zipf-distributed numbers: the frequency of rank k is proportional to k^-exponent. The sequence depends
 * only on the seed. Not thread-safe; {@link #seeded} creates another generator that shares the table.
 */
final class Zipf {

    private final double[] upTo;
    private final SplittableRandom random;

    private Zipf(double[] upTo, long seed) {
        this.upTo = upTo;
        this.random = new SplittableRandom(seed);
    }

    static Zipf of(int numbers, double exponent, long seed) {
        double[] upTo = new double[numbers];
        double sum = 0;
        for (int rank = 0; rank < numbers; rank++) {
            sum += Math.pow(rank + 1.0, -exponent);
            upTo[rank] = sum;
        }
        return new Zipf(upTo, seed);
    }

    Zipf seeded(long seed) {
        return new Zipf(upTo, seed);
    }

    /** Returns the next zero-based rank; 0 is the most frequent. */
    int next() {
        int found = Arrays.binarySearch(upTo, random.nextDouble() * upTo[upTo.length - 1]);
        return Math.min(found < 0 ? -found - 1 : found, upTo.length - 1);
    }

    /** Returns true with the given probability, in percent. */
    boolean percent(int share) {
        return random.nextInt(100) < share;
    }
}

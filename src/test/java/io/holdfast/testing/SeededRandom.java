package io.holdfast.testing;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * The source of randomness of a test. All values come from one seed, so that the seed alone reproduces a run.
 *
 * <p>{@code -Dseed=7} runs seed 7 and no other; {@code -Dholdfast.soak=true} runs many more than usual.
 */
public final class SeededRandom {

    private static final String ONE_SEED = "seed";
    private static final String SOAK = "holdfast.soak";
    private static final String FEW_SEEDS = "holdfast.few-seeds";

    private final SplittableRandom random;

    public SeededRandom(long seed) {
        random = new SplittableRandom(seed);
    }

    /** Returns the seed that was given, or else as many seeds as {@link #repetitions}. */
    public static LongStream seeds(int usual, int soaking) {
        var one = System.getProperty(ONE_SEED);
        return one != null
                ? LongStream.of(Long.parseLong(one))
                : LongStream.rangeClosed(1, repetitions(usual, soaking));
    }

    /** Returns the number of random cases for this run. The default build runs a twentieth of the usual number. */
    public static int repetitions(int usual, int soaking) {
        if (Boolean.getBoolean(SOAK)) {
            return soaking;
        }
        return Boolean.getBoolean(FEW_SEEDS) ? Math.ceilDiv(usual, 20) : usual;
    }

    public int below(int bound) {
        return random.nextInt(bound);
    }

    public long between(long least, long most) {
        return random.nextLong(least, most + 1);
    }

    public boolean percent(int chance) {
        return random.nextInt(100) < chance;
    }

    public long bits() {
        return random.nextLong();
    }

    public <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}

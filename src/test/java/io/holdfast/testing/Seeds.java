package io.holdfast.testing;

import java.util.Arrays;
import java.util.Properties;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;

/**
 * The seeds of a {@link Randomized} test. System properties select which of them run:
 *
 * <ul>
 *   <li>{@code holdfast.thorough=true} and {@code holdfast.soak=true} select a tier with more seeds. Every tier
 *       includes the seeds of an ordinary build.
 *   <li>{@code holdfast.extra-seeds-from=N} adds a range that starts at N. It is as long as the tier's own range, but
 *       no longer than that of the thorough tier.
 *   <li>{@code seed=7} runs seed 7 and no other.
 * </ul>
 */
public final class Seeds {

    /** Precedes a seed in messages and display names, to form the option that repeats it. */
    static final String OPTION = "-Dseed=";

    private static final String ONE_SEED = "seed";
    private static final String EXTRA_FROM = "holdfast.extra-seeds-from";

    private final long first;
    private final int ordinary;
    private final int thorough;
    private final int soak;
    private final long[] included;

    private Seeds(long first, int ordinary, int thorough, int soak, long... included) {
        if (ordinary < 1 || thorough < ordinary || soak < thorough) {
            throw new IllegalArgumentException("seed counts must be positive and must not decrease: %d, %d, %d"
                    .formatted(ordinary, thorough, soak));
        }
        this.first = first;
        this.ordinary = ordinary;
        this.thorough = thorough;
        this.soak = soak;
        this.included = included;
    }

    /** Returns the seeds from 1 to {@code count}, for all tiers. */
    public static Seeds count(int count) {
        return new Seeds(1, count, count, count);
    }

    /** Sets the count of the thorough tier, for a test that is too expensive to run them all in every build. */
    public Seeds thorough(int count) {
        return new Seeds(first, ordinary, count, Math.max(soak, count), included);
    }

    /** Sets the count of the soak tier. */
    public Seeds soak(int count) {
        return new Seeds(first, ordinary, thorough, count, included);
    }

    /** Sets the first seed of the range. */
    public Seeds from(long seed) {
        return new Seeds(seed, ordinary, thorough, soak, included);
    }

    /** Sets individual seeds that every tier runs first, because they reach rare cases. */
    public Seeds including(long... seeds) {
        return new Seeds(first, ordinary, thorough, soak, seeds.clone());
    }

    /** Runs the test with each selected seed. A failure reports its seed. */
    public void forEach(LongConsumer test) {
        selectedBy(System.getProperties()).forEach(seed -> {
            try {
                test.accept(seed);
            } catch (RuntimeException | AssertionError e) {
                throw failure(OPTION + seed, e);
            }
        });
    }

    /** Returns the selected seeds as arguments of a parameterized test. {@link Randomized} reports one that fails. */
    public Stream<Named<Long>> arguments() {
        return selectedBy(System.getProperties()).mapToObj(seed -> Named.of(OPTION + seed, seed));
    }

    /**
     * Returns the count of the selected tier, for a test that draws that many values from each of its seeds. With a
     * given seed it is at least the thorough count, so that the seed alone repeats a failure of that tier.
     */
    public int draws() {
        int count = countOfTier(System.getProperties());
        return System.getProperty(ONE_SEED) == null ? count : Math.max(count, thorough);
    }

    /** Returns the seeds that every tier runs. */
    public LongStream inEveryTier() {
        return upTo(ordinary).distinct();
    }

    /**
     * Asserts that a seed which every tier runs detects a planted fault.
     *
     * @param searchLimit the last seed to try when the assertion fails, in order to suggest one to include
     */
    public void assertDetects(String fault, long searchLimit, LongPredicate detects) {
        if (inEveryTier().anyMatch(detects)) {
            return;
        }
        var other = LongStream.rangeClosed(first + ordinary, searchLimit)
                .filter(detects)
                .findFirst();
        throw new AssertionError("no seed of an ordinary build detects " + fault
                + (other.isPresent() ? "; include seed " + other.getAsLong() : ", nor does any up to " + searchLimit));
    }

    LongStream selectedBy(Properties options) {
        if (options.containsKey(ONE_SEED)) {
            return LongStream.of(number(options, ONE_SEED));
        }
        int count = countOfTier(options);
        var extra = options.containsKey(EXTRA_FROM)
                ? range(number(options, EXTRA_FROM), Math.min(count, thorough))
                : LongStream.empty();
        return LongStream.concat(upTo(count), extra).distinct();
    }

    static AssertionError failure(String option, Throwable cause) {
        return new AssertionError(option + " fails: " + cause, cause);
    }

    private int countOfTier(Properties options) {
        if (Boolean.parseBoolean(options.getProperty("holdfast.soak"))) {
            return soak;
        }
        return Boolean.parseBoolean(options.getProperty("holdfast.thorough")) ? thorough : ordinary;
    }

    private LongStream upTo(int count) {
        return LongStream.concat(Arrays.stream(included), range(first, count));
    }

    private static LongStream range(long start, int count) {
        return LongStream.range(0, count).map(offset -> start + offset);
    }

    private static long number(Properties options, String name) {
        var text = options.getProperty(name);
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("-D" + name + " must be a decimal integer, but is '" + text + "'", e);
        }
    }
}

package io.holdfast.cache.partition;

import static io.holdfast.cache.partition.StoreRule.CLEAN_NAMES_LIFE;
import static io.holdfast.cache.partition.StoreRule.DELETES_LEAVE_A_MARK;
import static io.holdfast.cache.partition.StoreRule.STORE_TAKES_ONLY_NEWER;
import static io.holdfast.cache.partition.StoreRule.WRITES_NAME_THE_STEP;
import static io.holdfast.cache.partition.StoreRule.WRITES_NAME_THE_TERM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.holdfast.cache.partition.StoreAssumptions.Assumption;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Slow;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class StoreSimulationTest {

    private static final int SEEDS = 600;
    private static final int SEEDS_SOAKING = 300_000;
    private static final int SEEDS_WITHOUT_A_RULE = 50_000;
    private static final int STEPS = 300;

    /** Rules that are redundant as long as each write-back attempt carries its log sequence number. */
    private static final Set<StoreRule> SPARE =
            EnumSet.of(WRITES_NAME_THE_TERM, STORE_TAKES_ONLY_NEWER, DELETES_LEAVE_A_MARK);

    /**
     * Rules whose removal rarely causes a violation here, because the watermark check usually masks it. {@link
     * WriteBackStateTest} covers them.
     */
    private static final Set<StoreRule> RARE = EnumSet.of(CLEAN_NAMES_LIFE);

    /** The first seed to try for each rule whose removal causes a violation with only a few seeds. */
    private static final Map<StoreRule, Integer> FIRST_SEEDS = Map.of(
            WRITES_NAME_THE_STEP, 11_900, StoreRule.MARKS_ARE_STEPS, 1_200, StoreRule.WRITES_NAME_THE_RUN, 2_300);

    @Test
    void noEntryIsLostOrStaleUnderRandomFaults() {
        SeededRandom.seeds(SEEDS, SEEDS_SOAKING).forEach(seed -> holds(seed, StoreAssumptions.WHOLE));
    }

    private static void holds(long seed, StoreAssumptions context) {
        assertThatCode(() -> StoreSimulation.run(seed, STEPS, context))
                .as("seed " + seed)
                .doesNotThrowAnyException();
    }

    static Stream<StoreRule> needed() {
        return EnumSet.allOf(StoreRule.class).stream().filter(rule -> !SPARE.contains(rule) && !RARE.contains(rule));
    }

    @ParameterizedTest
    @MethodSource("needed")
    @Slow
    void removingARuleViolatesAnInvariant(StoreRule rule) {
        breaks(StoreAssumptions.without(rule), FIRST_SEEDS.getOrDefault(rule, 1));
    }

    private static void breaks(StoreAssumptions context, long firstSeed) {
        var broken = "";
        for (long seed = firstSeed; seed <= SEEDS_WITHOUT_A_RULE && broken.isEmpty(); seed++) {
            try {
                StoreSimulation.run(seed, STEPS, context);
            } catch (StoreSimulation.Broken e) {
                broken = "seed " + seed + ": " + e.getMessage();
            }
        }

        assertThat(broken).as(context.toString()).isNotEmpty();
    }

    @Test
    void watermarkAloneRejectsLateWrites() {
        var context = StoreAssumptions.without(WRITES_NAME_THE_TERM, STORE_TAKES_ONLY_NEWER, DELETES_LEAVE_A_MARK);

        SeededRandom.seeds(SEEDS, SEEDS_SOAKING).forEach(seed -> holds(seed, context));
    }

    @Test
    void tombstonesRejectLateWritesIfKeptLongEnough() {
        var context = StoreAssumptions.without(WRITES_NAME_THE_STEP, WRITES_NAME_THE_TERM)
                .assuming(Assumption.TOMBSTONES_OUTLIVE_ATTEMPTS);

        SeededRandom.seeds(SEEDS, SEEDS_SOAKING).forEach(seed -> holds(seed, context));
    }

    @Test
    void termRejectsLateWritesIfALeadersWritesStayInOrder() {
        var context = StoreAssumptions.without(WRITES_NAME_THE_STEP).assuming(Assumption.LEADERS_SEND_IN_ORDER);

        SeededRandom.seeds(SEEDS, SEEDS_SOAKING).forEach(seed -> holds(seed, context));
    }

    /**
     * Configurations that each lack a safeguard which becomes necessary if write-back attempts do not carry their log
     * sequence number.
     */
    static Stream<StoreAssumptions> neededThen() {
        return Stream.of(
                StoreAssumptions.without(WRITES_NAME_THE_STEP, WRITES_NAME_THE_TERM),
                StoreAssumptions.without(WRITES_NAME_THE_STEP, WRITES_NAME_THE_TERM, STORE_TAKES_ONLY_NEWER)
                        .assuming(Assumption.TOMBSTONES_OUTLIVE_ATTEMPTS),
                StoreAssumptions.without(WRITES_NAME_THE_STEP, WRITES_NAME_THE_TERM, DELETES_LEAVE_A_MARK)
                        .assuming(Assumption.TOMBSTONES_OUTLIVE_ATTEMPTS),
                StoreAssumptions.without(WRITES_NAME_THE_STEP, WRITES_NAME_THE_TERM)
                        .assuming(Assumption.LEADERS_SEND_IN_ORDER));
    }

    @ParameterizedTest
    @MethodSource("neededThen")
    @Slow
    void removingAnAssumptionViolatesAnInvariant(StoreAssumptions context) {
        // Earlier seeds find no violation in the first and the last configuration.
        breaks(context, 1_750);
    }
}

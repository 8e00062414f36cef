package io.holdfast.cache.partition;

import static io.holdfast.cache.partition.StoreRule.CLEAN_NAMES_LIFE;
import static io.holdfast.cache.partition.StoreRule.DELETES_LEAVE_A_MARK;
import static io.holdfast.cache.partition.StoreRule.STORE_TAKES_ONLY_NEWER;
import static io.holdfast.cache.partition.StoreRule.WRITES_NAME_THE_STEP;
import static io.holdfast.cache.partition.StoreRule.WRITES_NAME_THE_TERM;

import io.holdfast.cache.partition.StoreAssumptions.Assumption;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import io.holdfast.testing.Slow;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Randomized
@Concurrent
class StoreSimulationTest {

    /** The included seeds detect the removal of a rule or assumption that few seeds detect. */
    private static final Seeds SEEDS =
            Seeds.count(300).thorough(600).soak(300_000).including(429, 435, 1_295, 1_750, 1_760, 2_061, 2_326, 11_965);

    private static final int SEARCH_LIMIT = 50_000;
    private static final int STEPS = 300;

    /** Rules that are redundant as long as each write-back attempt carries its log sequence number. */
    private static final Set<StoreRule> SPARE =
            EnumSet.of(WRITES_NAME_THE_TERM, STORE_TAKES_ONLY_NEWER, DELETES_LEAVE_A_MARK);

    /**
     * Rules whose removal rarely causes a violation here, because the watermark check usually masks it. {@link
     * WriteBackStateTest} covers them.
     */
    private static final Set<StoreRule> RARE = EnumSet.of(CLEAN_NAMES_LIFE);

    @Test
    void noEntryIsLostOrStaleUnderRandomFaults() {
        holds(StoreAssumptions.WHOLE);
    }

    private static void holds(StoreAssumptions context) {
        SEEDS.forEach(seed -> StoreSimulation.run(seed, STEPS, context));
    }

    static Stream<StoreRule> needed() {
        return EnumSet.allOf(StoreRule.class).stream().filter(rule -> !SPARE.contains(rule) && !RARE.contains(rule));
    }

    @ParameterizedTest
    @MethodSource("needed")
    @Slow
    void removingARuleViolatesAnInvariant(StoreRule rule) {
        breaks(StoreAssumptions.without(rule));
    }

    private static void breaks(StoreAssumptions context) {
        SEEDS.assertDetects("a violation with " + context, SEARCH_LIMIT, seed -> {
            try {
                StoreSimulation.run(seed, STEPS, context);
                return false;
            } catch (StoreSimulation.Broken _) {
                return true;
            }
        });
    }

    @Test
    void watermarkAloneRejectsLateWrites() {
        var context = StoreAssumptions.without(WRITES_NAME_THE_TERM, STORE_TAKES_ONLY_NEWER, DELETES_LEAVE_A_MARK);

        holds(context);
    }

    @Test
    void tombstonesRejectLateWritesIfKeptLongEnough() {
        var context = StoreAssumptions.without(WRITES_NAME_THE_STEP, WRITES_NAME_THE_TERM)
                .assuming(Assumption.TOMBSTONES_OUTLIVE_ATTEMPTS);

        holds(context);
    }

    @Test
    void termRejectsLateWritesIfALeadersWritesStayInOrder() {
        var context = StoreAssumptions.without(WRITES_NAME_THE_STEP).assuming(Assumption.LEADERS_SEND_IN_ORDER);

        holds(context);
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
        breaks(context);
    }
}

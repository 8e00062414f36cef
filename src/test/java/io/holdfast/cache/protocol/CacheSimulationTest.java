package io.holdfast.cache.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.model.ClientRule;
import io.holdfast.cache.model.Rule;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import io.holdfast.testing.Slow;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

@Randomized
@Concurrent
class CacheSimulationTest {

    /** The included seeds detect the removal of a rule that few seeds detect. */
    private static final Seeds SEEDS = Seeds.count(300)
            .thorough(1_000)
            .soak(100_000)
            .including(118, 137, 143, 162, 220, 221, 249, 441, 991, 1_529, 1_566);

    private static final Seeds CLIENT_SEEDS =
            Seeds.count(300).thorough(1_000).soak(100_000).including(180, 431, 531, 833);
    private static final int STEPS = 600;
    private static final int SEARCH_LIMIT = 10_000;

    /** Rules that are redundant as long as all other rules hold, as the model checker confirms. */
    private static final Set<Rule> SPARE = EnumSet.of(Rule.ANSWER_NAMES_TERM);

    /** Rules whose removal rarely causes a violation here. The model checker and {@link CacheAgentTest} cover them. */
    private static final Set<Rule> RARE = EnumSet.of(Rule.ANSWER_NAMES_SESSION);

    /**
     * Rules that the agents do not implement. The model checker covers them, and {@code StoreSimulationTest} covers
     * those of the backing store.
     */
    private static final Set<Rule> ELSEWHERE = EnumSet.of(
            Rule.FILL_CHECKED_WHEN_APPLIED,
            Rule.FILL_CHECKED_AGAINST_PURGES,
            Rule.STORE_TAKES_ONLY_NEWER,
            Rule.CLEAN_NAMES_VERSION,
            Rule.DELETES_LEAVE_A_MARK,
            Rule.MARKS_LEAVE_A_HORIZON,
            Rule.ENDS_ARE_WRITTEN_BACK);

    @Test
    void everyInvariantHoldsUnderRandomFaults() {
        SEEDS.forEach(seed -> SimulatedCaches.run(seed, STEPS, Rules.ALL));
    }

    @Test
    void exclusiveCopyDoesNotStayBesideAnother() {
        SEEDS.forEach(SimulatedCaches::runWithoutWrites);
    }

    @Test
    @Slow
    void runsCoverNearlyAllProtocolEvents() {
        var seen = new TreeMap<String, Integer>();
        for (long seed = 1; seed <= 50; seed++) {
            SimulatedCaches.run(seed, STEPS, Rules.ALL).forEach((what, times) -> seen.merge(what, times, Integer::sum));
        }

        for (long seed = 1; seed <= 50; seed++) {
            SimulatedCaches.runWithClients(seed, STEPS, null)
                    .forEach((what, times) -> seen.merge(what, times, Integer::sum));
        }

        assertThat(seen.keySet())
                .contains("client kept a copy", "client discarded a read", "client refused", "acknowledged late")
                .contains("read", "put", "committed", "put at a deposed home", "elected", "restarted", "paused")
                .contains(
                        "opened",
                        "expired",
                        "spared",
                        "lease lost",
                        "parted",
                        "ended by time",
                        "evicted",
                        "outcome lost")
                .contains("given back", "wished in vain")
                .contains("confirmed by the asker", "confirmed by others", "not confirmed", "deposed by its own vote")
                .contains("disk lost", "admitted", "not ready")
                .contains("at rest: SHARED", "at rest: EXCLUSIVE")
                .contains("lost", "repeated");
    }

    @Test
    void clientsNeverHoldAnOutdatedCopy() {
        CLIENT_SEEDS.forEach(seed -> SimulatedCaches.runWithClients(seed, STEPS, null));
    }

    /** No seed finds the excluded rule; {@code ClientModelTest} shows that it is needed. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LEASE_WITHIN_NODE_LEASE")
    @Slow
    void removingAClientRuleLeavesAnOutdatedCopy(ClientRule rule) {
        CLIENT_SEEDS.assertDetects(
                "the removal of " + rule,
                SEARCH_LIMIT,
                seed -> violation(() -> SimulatedCaches.runWithClients(seed, STEPS, rule))
                        .startsWith("client"));
    }

    static Stream<Rule> needed() {
        return EnumSet.allOf(Rule.class).stream()
                .filter(rule -> !SPARE.contains(rule) && !RARE.contains(rule) && !ELSEWHERE.contains(rule));
    }

    @ParameterizedTest
    @MethodSource("needed")
    @Slow
    void removingARuleViolatesAnInvariant(Rule rule) {
        SEEDS.assertDetects(
                "the removal of " + rule,
                SEARCH_LIMIT,
                seed -> !violation(() -> SimulatedCaches.run(seed, STEPS, new Rules(rule)))
                        .isEmpty());
    }

    /** Returns the message of the violated invariant; empty if all hold. */
    private static String violation(Runnable simulation) {
        try {
            simulation.run();
            return "";
        } catch (InvariantViolation e) {
            return e.getMessage();
        }
    }
}

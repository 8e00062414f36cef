package io.holdfast.cache.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cache.model.ClientRule;
import io.holdfast.cache.model.Rule;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Slow;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class CacheSimulationTest {

    private static final int SEEDS = 1_000;
    private static final int SEEDS_SOAKING = 100_000;
    private static final int STEPS = 600;
    private static final int SEEDS_WITHOUT_A_RULE = 10_000;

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
            Rule.FILL_CHECKED_ON_ARRIVAL,
            Rule.STORE_TAKES_ONLY_NEWER,
            Rule.CLEAN_NAMES_VERSION,
            Rule.DELETES_LEAVE_A_MARK,
            Rule.MARKS_LEAVE_A_HORIZON,
            Rule.ENDS_ARE_WRITTEN_BACK);

    /** The first seed to try for each rule whose removal causes a violation with only a few seeds. */
    private static final Map<Enum<?>, Integer> FIRST_SEEDS = Map.of(
            Rule.OWN_DROPS_INVALIDATE, 460,
            Rule.TERM_REPORT_NAMES_TERM, 220,
            Rule.TERM_REPORT_NAMES_MEMBER, 1_600,
            Rule.TERMS_ARE_KEPT, 220,
            Rule.REPEATED_WRITES_BRING_NO_COPY, 240,
            Rule.PURGES_INVALIDATE_WRITES, 280,
            Rule.DUE_WAITS_FOR_THE_LOG, 590,
            ClientRule.GRANT_PRECEDES_READ, 200,
            ClientRule.LEASE_COUNTS_FROM_REQUEST, 1_230,
            ClientRule.COPY_EXPIRES_WITH_ENTRY, 240);

    @Test
    void everyInvariantHoldsUnderRandomFaults() {
        SeededRandom.seeds(SEEDS, SEEDS_SOAKING)
                .forEach(seed -> assertThatCode(() -> SimulatedCaches.run(seed, STEPS, Rules.ALL))
                        .as("seed " + seed)
                        .doesNotThrowAnyException());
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
                .contains("lost", "repeated");
    }

    @Test
    void clientsNeverHoldAnOutdatedCopy() {
        SeededRandom.seeds(SEEDS, SEEDS_SOAKING)
                .forEach(seed -> assertThatCode(() -> SimulatedCaches.runWithClients(seed, STEPS, null))
                        .as("seed " + seed)
                        .doesNotThrowAnyException());
    }

    /** No seed finds the excluded rule; {@code ClientModelTest} shows that it is needed. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LEASE_WITHIN_NODE_LEASE")
    @Slow
    void removingAClientRuleLeavesAnOutdatedCopy(ClientRule rule) {
        assertThatThrownBy(() -> LongStream.rangeClosed(FIRST_SEEDS.getOrDefault(rule, 1), SEEDS_WITHOUT_A_RULE)
                        .forEach(seed -> SimulatedCaches.runWithClients(seed, STEPS, rule)))
                .isInstanceOf(InvariantViolation.class)
                .hasMessageStartingWith("client");
    }

    static Stream<Rule> needed() {
        return EnumSet.allOf(Rule.class).stream()
                .filter(rule -> !SPARE.contains(rule) && !RARE.contains(rule) && !ELSEWHERE.contains(rule));
    }

    @ParameterizedTest
    @MethodSource("needed")
    @Slow
    void removingARuleViolatesAnInvariant(Rule rule) {
        var broken = "";
        for (long seed = FIRST_SEEDS.getOrDefault(rule, 1); seed <= SEEDS_WITHOUT_A_RULE && broken.isEmpty(); seed++) {
            try {
                SimulatedCaches.run(seed, STEPS, new Rules(rule));
            } catch (InvariantViolation e) {
                broken = "seed " + seed + ": " + e.getMessage();
            }
        }

        assertThat(broken).as("without " + rule).isNotEmpty();
    }
}

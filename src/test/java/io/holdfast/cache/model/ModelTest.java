package io.holdfast.cache.model;

import static io.holdfast.cache.model.ModelBounds.Budget.DELETES;
import static io.holdfast.cache.model.ModelBounds.Budget.DISKS;
import static io.holdfast.cache.model.ModelBounds.Budget.DUPLICATES;
import static io.holdfast.cache.model.ModelBounds.Budget.EVICTIONS;
import static io.holdfast.cache.model.ModelBounds.Budget.GETS;
import static io.holdfast.cache.model.ModelBounds.Budget.GIVE_UPS;
import static io.holdfast.cache.model.ModelBounds.Budget.JOINS;
import static io.holdfast.cache.model.ModelBounds.Budget.LAGGARDS;
import static io.holdfast.cache.model.ModelBounds.Budget.LAPSES;
import static io.holdfast.cache.model.ModelBounds.Budget.PURGES;
import static io.holdfast.cache.model.ModelBounds.Budget.PUTS;
import static io.holdfast.cache.model.ModelBounds.Budget.RECALLS;
import static io.holdfast.cache.model.ModelBounds.Budget.REFRESHES;
import static io.holdfast.cache.model.ModelBounds.Budget.SHARING_SWITCHES;
import static io.holdfast.cache.model.ModelBounds.Budget.TICKS;
import static io.holdfast.cache.model.ModelBounds.Budget.TOKENS;
import static io.holdfast.cache.model.ModelBounds.Budget.WRITE_BACKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.ProveOnly;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that every run within the bounds satisfies all invariants, and that each rule is necessary: without it, some
 * run has a client-visible violation. Larger bounds are searched with {@code -Psoak}.
 */
@ProveOnly
class ModelTest {

    private static final int STATES_MAX = 40_000_000;
    private static final ModelBounds TWO = ModelBounds.nodes(2);
    private static final ModelBounds THREE = ModelBounds.nodes(3);

    /** Bounds that cover reads and writes, interleaved with evictions, refreshes and faults. */
    private static final List<ModelBounds> LINES = List.of(
            TWO.with(GETS, 2).with(PUTS, 2),
            TWO.with(GETS, 1).with(PUTS, 2).with(JOINS, 1).with(RECALLS, 1).calm(),
            TWO.with(GETS, 2).with(PUTS, 1).with(EVICTIONS, 1).with(LAPSES, 1),
            TWO.with(GETS, 2).with(PUTS, 1).with(EVICTIONS, 1).with(LAPSES, 2).calm(),
            TWO.with(GETS, 1).with(PUTS, 2).with(JOINS, 1).with(LAPSES, 1).calm(),
            TWO.with(GETS, 1).with(PUTS, 2).with(DUPLICATES, 1).calm(),
            TWO.with(GETS, 2)
                    .with(PUTS, 1)
                    .with(JOINS, 1)
                    .with(EVICTIONS, 1)
                    .with(GIVE_UPS, 1)
                    .with(DUPLICATES, 1)
                    .calm(),
            TWO.with(GETS, 1).with(PUTS, 2).with(REFRESHES, 1),
            TWO.with(GETS, 1).with(PUTS, 2).with(JOINS, 1).with(REFRESHES, 2).calm(),
            TWO.with(GETS, 1).with(PUTS, 1).with(LAPSES, 1).with(RECALLS, 1).with(REFRESHES, 1),
            THREE.with(GETS, 2).with(PUTS, 1).with(REFRESHES, 2).calm(),
            THREE.with(GETS, 2).with(PUTS, 1).with(JOINS, 1),
            THREE.with(GETS, 1).with(PUTS, 2),
            TWO.with(GETS, 2).with(PUTS, 1).with(LAGGARDS, 1).with(DISKS, 1),
            THREE.with(GETS, 2).with(PUTS, 1).with(LAGGARDS, 1));

    /** Bounds that cover purges, expiry, fill leases and the backing store. */
    private static final List<ModelBounds> MORE = List.of(
            TWO.with(GETS, 2).with(PUTS, 1).with(PURGES, 1).calm(),
            TWO.with(GETS, 1).with(PUTS, 2).with(PURGES, 1).calm(),
            TWO.with(GETS, 1).with(PUTS, 1).with(PURGES, 1),
            TWO.with(GETS, 1).with(PUTS, 1).with(PURGES, 2).calm(),
            THREE.with(GETS, 1).with(PUTS, 1).with(PURGES, 1).calm(),
            TWO.with(GETS, 1).with(PUTS, 1).with(TICKS, 2),
            TWO.with(GETS, 2).with(TICKS, 3),
            TWO.with(GETS, 1).with(PUTS, 1).with(TICKS, 2).with(REFRESHES, 1).calm(),
            TWO.with(GETS, 1).with(PUTS, 1).with(PURGES, 1).with(REFRESHES, 1).calm(),
            TWO.with(GETS, 2).with(PUTS, 1).with(TICKS, 2).calm(),
            TWO.with(GETS, 1).with(PUTS, 1).with(TOKENS, 1).with(PURGES, 1),
            TWO.with(GETS, 2).with(PUTS, 2).with(TOKENS, 2).with(DELETES, 1).calm(),
            TWO.with(PUTS, 2).with(DELETES, 1).with(WRITE_BACKS, 2),
            TWO.with(PUTS, 2)
                    .with(DELETES, 1)
                    .with(WRITE_BACKS, 2)
                    .with(DUPLICATES, 1)
                    .calm(),
            TWO.with(PUTS, 1).with(PURGES, 1).with(WRITE_BACKS, 2),
            TWO.with(GETS, 1).with(PUTS, 1).with(TICKS, 3).with(WRITE_BACKS, 1).calm());

    private static final List<ModelBounds> LARGE = List.of(
            TWO.with(GETS, 2).with(PUTS, 2).with(LAPSES, 1).with(EVICTIONS, 1),
            TWO.with(GETS, 2).with(PUTS, 2).with(JOINS, 1),
            TWO.with(GETS, 1).with(PUTS, 2).with(JOINS, 1).with(RECALLS, 1),
            TWO.with(GETS, 1).with(PUTS, 2).with(JOINS, 1).with(LAPSES, 1),
            TWO.with(GETS, 1).with(PUTS, 2).with(GIVE_UPS, 1).with(DUPLICATES, 1),
            TWO.with(GETS, 1).with(PUTS, 3),
            THREE.with(GETS, 2).with(PUTS, 1).with(LAPSES, 1).with(JOINS, 1),
            THREE.with(GETS, 2).with(PUTS, 2),
            TWO.with(GETS, 2).with(PUTS, 2).with(REFRESHES, 2).with(LAPSES, 1),
            THREE.with(GETS, 2).with(PUTS, 2).with(REFRESHES, 2),
            TWO.with(GETS, 2).with(PUTS, 1).with(PURGES, 1),
            TWO.with(GETS, 1).with(PUTS, 1).with(PURGES, 1).with(LAPSES, 1),
            TWO.with(GETS, 1).with(PUTS, 1).with(PURGES, 1).with(DUPLICATES, 1),
            TWO.with(GETS, 1).with(PUTS, 2).with(PURGES, 1),
            THREE.with(GETS, 1).with(PUTS, 1).with(PURGES, 1).with(LAPSES, 1),
            TWO.with(GETS, 2).with(PUTS, 1).with(TICKS, 2),
            TWO.with(GETS, 2).with(PUTS, 2).with(TOKENS, 2),
            TWO.with(PUTS, 2).with(DELETES, 1).with(WRITE_BACKS, 2).with(DUPLICATES, 1));

    /** Rules that are redundant as long as all other rules hold. They provide defence in depth. */
    private static final Set<Rule> SPARE = EnumSet.of(Rule.ANSWER_NAMES_TERM);

    static Stream<ModelBounds> bounds() {
        var small = Stream.concat(LINES.stream(), MORE.stream());
        return Boolean.getBoolean("holdfast.soak") ? Stream.concat(small, LARGE.stream()) : small;
    }

    @ParameterizedTest
    @MethodSource("bounds")
    void everyRunSatisfiesEveryInvariant(ModelBounds bounds) {
        var found = Explorer.search(bounds, STATES_MAX);

        assertThat(found.broken()).isNull();
        assertThat(found.exhausted()).as(found.toString()).isTrue();
    }

    static Stream<Arguments> needed() {
        return EnumSet.complementOf(EnumSet.copyOf(SPARE)).stream().map(rule -> Arguments.of(rule, fixture(rule)));
    }

    /** Returns the smallest bounds within which disabling the rule causes a violation. */
    private static ModelBounds fixture(Rule rule) {
        var calm = TWO.calm().with(GETS, 1).with(PUTS, 1);
        var stored = TWO.calm().with(PUTS, 2).with(WRITE_BACKS, 2);
        return switch (rule) {
            case READS_ARE_INVALIDATED,
                    EXPIRY_WAITS_FOR_LEASE,
                    ACKNOWLEDGED_BEFORE_PROPOSED,
                    WRITER_DROPS_ITS_COPY,
                    LOCKED_UNTIL_APPLIED,
                    NO_GRANT_WHILE_BUSY -> calm;
            case WRITES_ARE_INVALIDATED, NO_GRANT_BEFORE_ANOTHER_WRITE -> calm.with(PUTS, 2);
            case OWN_DROPS_INVALIDATE -> calm.with(PUTS, 2).with(EVICTIONS, 1);
            case EXPIRY_NAMES_RENEWAL -> calm.with(GETS, 2).with(LAPSES, 1);
            case NEW_SESSION_STARTS_EMPTY, ANSWER_NAMES_SESSION -> calm.with(LAPSES, 1);
            case HINT_NAMES_GRANT -> calm.with(GETS, 2).with(EVICTIONS, 1);
            case DROP_NAMES_GRANT -> calm.with(GETS, 2);
            case REFRESHES_WAIT_FOR_THE_CHANGE -> calm.with(REFRESHES, 1);
            case JOINERS_NEED_A_GRANT -> calm.with(JOINS, 1);
            case ANSWER_NAMES_REQUEST -> calm.with(GETS, 2).with(GIVE_UPS, 1);
            case WRITES_ARE_APPLIED_ONCE -> calm.with(DUPLICATES, 1);
            case REPEATED_WRITES_BRING_NO_COPY -> calm.with(PUTS, 2).with(DUPLICATES, 1);
            case TERM_REPORT_NAMES_TERM, TERM_REPORT_FOLLOWS_THE_READ, TERMS_ARE_KEPT, HOME_IS_READY ->
                TWO.with(GETS, 1).with(PUTS, 1);
            case HOME_IS_IN_ITS_TERM -> TWO.with(GETS, 1).with(PUTS, 1).with(LAGGARDS, 1);
            case TERM_REPORT_NAMES_MEMBER -> TWO.with(GETS, 1).with(PUTS, 1).with(DISKS, 1);
            case TERM_REPORT_IS_ONE_VOTE -> THREE.with(GETS, 1).with(PUTS, 1).with(LAGGARDS, 1);
            case READ_BARRIER, ALL_MAY_HOLD_AFTER_ELECTION, ANSWER_NAMES_TERM ->
                TWO.with(GETS, 1).with(PUTS, 1);
            case PURGES_INVALIDATE_READS, PURGES_INVALIDATE_WRITES, TAG_IS_LOCKED, PURGE_ACKNOWLEDGED_BEFORE_PROPOSED ->
                calm.with(PURGES, 1);
            case TIME_COUNTS_FROM_REQUEST, TIME_LEFT_BY_THE_CLOCK -> calm.with(TICKS, 3);
            case DUE_WAITS_FOR_THE_LOG -> TWO.with(GETS, 2).with(TICKS, 2);
            case FILL_CHECKED_WHEN_APPLIED, FILL_CHECKED_AGAINST_PURGES ->
                calm.with(TOKENS, 1).with(PURGES, 1);
            case STORE_TAKES_ONLY_NEWER, CLEAN_NAMES_VERSION -> stored;
            case DELETES_LEAVE_A_MARK, MARKS_LEAVE_A_HORIZON -> stored.with(DELETES, 1);
            case ENDS_ARE_WRITTEN_BACK -> stored.with(PURGES, 1);
        };
    }

    @ParameterizedTest
    @MethodSource("needed")
    void removingARuleViolatesAnInvariant(Rule rule, ModelBounds bounds) {
        var found = Explorer.searchWithout(rule, bounds, STATES_MAX);

        assertThat(found.broken()).as("without %s: %s", rule, found).isNotNull();
    }

    @Test
    void grantsMayBeSuspendedAndResumedAtAnyTime() {
        var switching = TWO.with(SHARING_SWITCHES, 2).with(REFRESHES, 1);

        everyRunSatisfiesEveryInvariant(switching.with(GETS, 2).with(PUTS, 1).with(JOINS, 1));
        everyRunSatisfiesEveryInvariant(switching.with(GETS, 1).with(PUTS, 2).calm());
    }

    @Test
    void termCheckOnRepliesIsRedundantGivenTheOtherRules() {
        var found = Explorer.searchWithout(
                Rule.ANSWER_NAMES_TERM, TWO.with(GETS, 2).with(PUTS, 1).with(LAPSES, 1), STATES_MAX);

        assertThat(found.broken()).isNull();
        assertThat(found.exhausted()).isTrue();
    }

    @Test
    void violationIsReportedWithItsTrace() {
        var found = Explorer.searchWithout(Rule.READ_BARRIER, fixture(Rule.READ_BARRIER), STATES_MAX);

        assertThat(found.broken())
                .startsWith("a read was answered with 0 though 1 was committed")
                .containsSubsequence("asks to write", "another leader is elected", "home follows 1 GET", "follows");
    }
}

package io.holdfast.raft.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HandoverPolicyTest {

    private static final long TICK_MILLIS = 250;

    private final HandoverPolicy policy = new HandoverPolicy(false);
    private long nowMillis;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void probationDoublesWithEachRecurrence(boolean isPause) {
        assertThat(List.of(probationMillis(isPause), probationMillis(isPause), probationMillis(isPause)))
                .containsExactly(60_000L, 120_000L, 240_000L);

        offers(false, 480_000);
        assertThat(probationMillis(isPause)).isEqualTo(60_000);
    }

    @ParameterizedTest
    @CsvSource({"400, false", "1000, true"})
    void pauseThatCausesAnElectionStartsAProbation(long pauseMillis, boolean declines) {
        policy.tick(false, TICK_MILLIS + pauseMillis, false, nowMillis);

        assertThat(policy.declinesLeadership()).isEqualTo(declines);
    }

    @Test
    void frequentFaultsExtendTheProbationWithoutDoublingIt() {
        for (int fault = 0; fault < 100; fault++) {
            offers(true, 4_000);
            offers(false, 12_000);
            assertThat(policy.declinesLeadership()).isTrue();
        }

        assertThat(probationMillis(false)).isEqualTo(60_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyARestartedNodeIsOnProbationWhileItIsCold(boolean hasRestarted) {
        var started = new HandoverPolicy(hasRestarted);

        started.tick(false, TICK_MILLIS, true, 0);
        assertThat(started.declinesLeadership()).isEqualTo(hasRestarted);

        started.tick(false, TICK_MILLIS, false, 20_000);
        assertThat(started.declinesLeadership()).isFalse();
    }

    @Test
    void onlyAnImpairmentDuringTheProbationIsARelapse() {
        offers(true, 30_000);
        assertThat(policy.hasRelapsed()).isFalse();

        offers(false, 5_000);
        offers(true, 30_000);
        assertThat(policy.hasRelapsed()).isTrue();

        offers(false, 60_000);
        offers(true, TICK_MILLIS);
        assertThat(policy.hasRelapsed()).isFalse();
    }

    @Test
    void offersThatFindNoSuccessorAreRepeatedEverySecond() {
        assertThat(offers(true, 30_000)).isEqualTo(30);
    }

    @Test
    void transfersThatDoNotHelpBecomeRarerWithoutLimit() {
        int attempts = 0;
        while (nowMillis < 3_600_000) {
            attempts += offers(true, TICK_MILLIS);
            policy.onAttempt();
        }

        assertThat(attempts).isEqualTo(12);
    }

    private long probationMillis(boolean isPause) {
        policy.tick(!isPause, isPause ? 4_000 : TICK_MILLIS, false, nowMillis);
        long start = nowMillis;
        while (policy.declinesLeadership()) {
            offers(false, TICK_MILLIS);
        }
        return nowMillis - start;
    }

    private int offers(boolean isImpaired, long millis) {
        int offers = 0;
        for (long end = nowMillis + millis; nowMillis < end; ) {
            nowMillis += TICK_MILLIS;
            offers += policy.tick(isImpaired, TICK_MILLIS, false, nowMillis) ? 1 : 0;
        }
        return offers;
    }
}

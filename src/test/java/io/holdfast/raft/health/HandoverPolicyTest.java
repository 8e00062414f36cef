package io.holdfast.raft.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.Symptom.Cause;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class HandoverPolicyTest {

    private static final long TICK_MILLIS = 250;

    private final HandoverPolicy policy = new HandoverPolicy("n1");
    private long nowMillis;

    @Test
    void recurringImpairmentDoublesTheTimeInWhichLeadershipIsDeclined() {
        assertThat(List.of(declinedMillis(), declinedMillis(), declinedMillis()))
                .containsExactly(60_000L, 120_000L, 240_000L);

        offers(Map.of(), false, 600_000);
        assertThat(declinedMillis()).isEqualTo(60_000);
    }

    @Test
    void onlyARecurringImpairmentWaitsForAWillingSuccessor() {
        offers(verdict("n1", Cause.SLOW_DISK), true, 30_000);
        assertThat(policy.isRecurrence()).isFalse();

        for (long healthyMillis : List.of(5_000L, 500_000L)) {
            offers(Map.of(), false, healthyMillis);
            offers(verdict("n1", Cause.SLOW_DISK), true, TICK_MILLIS);
            assertThat(policy.isRecurrence()).isTrue();
        }

        offers(Map.of(), false, 5_000);
        offers(verdict("n1", Cause.SLOW_RESPONSES), true, 5_000);
        assertThat(policy.isRecurrence()).isFalse();

        offers(Map.of(), false, 720_000);
        offers(verdict("n1", Cause.SLOW_DISK), true, TICK_MILLIS);
        assertThat(policy.isRecurrence()).isFalse();
    }

    @Test
    void recoveredNodeDeclinesOnlyBalancingUnlessItsFaultHasRecurred() {
        for (boolean hasRecurred : List.of(false, true)) {
            offers(verdict("n1", Cause.AUDIT), true, 2_000);
            assertThat(policy.declinesLeadership()).isTrue();

            offers(Map.of(), false, 5_000);
            assertThat(policy.withholdsConsent()).isTrue();
            assertThat(policy.declinesLeadership()).isEqualTo(hasRecurred);
        }
    }

    @Test
    void followerDeclinesOnlyWhileItIsImpaired() {
        assertThat(offers(verdict("n1", Cause.SLOW_DISK), false, 5_000)).isZero();
        assertThat(policy.withholdsConsent()).isTrue();

        offers(Map.of(), false, TICK_MILLIS);
        assertThat(policy.withholdsConsent()).isFalse();
    }

    @Test
    void offersThatFindNoSuccessorBecomeRare() {
        assertThat(offers(verdict("n1", Cause.AUDIT), true, 30_000)).isEqualTo(5);
        assertThat(offers(verdict("n1", Cause.AUDIT), true, 60_000)).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(names = {"SLOW_RESPONSES", "HTTP_BLOCKED", "HTTP_TIMEOUT"})
    void overloadThatCameWithTheLeadershipIsNotPassedOnButAFailureIs(Cause symptom) {
        offers(verdict("n2", symptom), false, 15_000);

        assertThat(offers(verdict("n1", symptom), true, 3_600_000)).isZero();
        assertThat(offers(verdict("n1", Cause.SLOW_RESPONSES), true, 60_000)).isZero();
        assertThat(offers(verdict("n1", Cause.AUDIT), true, TICK_MILLIS)).isOne();
    }

    @Test
    void slownessOfAFollowerDoesNotKeepASlowLeader() {
        offers(Map.of(), true, 60_000);
        offers(verdict("n2", Cause.SLOW_RESPONSES), true, 5_000);

        assertThat(offers(verdict("n1", Cause.SLOW_RESPONSES), true, TICK_MILLIS))
                .isOne();
    }

    @Test
    void transfersThatKeepFailingBecomeRarerWithoutLimit() {
        int attempts = 0;
        while (nowMillis < 3_600_000) {
            attempts += offers(verdict("n1", Cause.AUDIT), true, TICK_MILLIS);
            policy.onFailure();
        }

        assertThat(attempts).isEqualTo(12);
    }

    private long declinedMillis() {
        offers(verdict("n1", Cause.HTTP_BLOCKED), true, 5_000);
        long start = nowMillis;
        while (policy.withholdsConsent()) {
            offers(Map.of(), false, TICK_MILLIS);
        }
        return nowMillis - start;
    }

    private static Map<String, Impairment> verdict(String node, Cause cause) {
        return Map.of(node, new Impairment(cause, "", false));
    }

    private int offers(Map<String, Impairment> verdicts, boolean leads, long millis) {
        int offers = 0;
        for (long end = nowMillis + millis; nowMillis < end; ) {
            nowMillis += TICK_MILLIS;
            offers += policy.tick(verdicts, leads ? 1 : 0, nowMillis) ? 1 : 0;
        }
        return offers;
    }
}

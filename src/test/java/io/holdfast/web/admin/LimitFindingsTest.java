package io.holdfast.web.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.UsageTally.Usage;
import io.holdfast.core.Access;
import io.holdfast.core.Limit;
import io.holdfast.core.LimitConsumer;
import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingCode;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LimitFindingsTest {

    private static final Access TEAM_A = Access.parse("operator", List.of("*:team-a."));

    private static Finding finding(Limit limit, LimitConsumer consumer, int percent) {
        return LimitFindings.of("n1", limit, new Usage(consumer, percent, 100)).orElseThrow();
    }

    @ParameterizedTest
    @EnumSource
    void limitThatRejectsRequestsIsReportedFromEightyPercent(Limit limit) {
        boolean hasOwnFinding =
                Set.of(Limit.DISK, Limit.QUEUE_MESSAGES, Limit.QUEUE_BYTES).contains(limit);

        assertThat(LimitFindings.of("n1", limit, new Usage(LimitConsumer.NONE, 79, 100)))
                .isEmpty();
        assertThat(LimitFindings.of("n1", limit, new Usage(LimitConsumer.NONE, 80, 100))
                        .isPresent())
                .isEqualTo(limit.whenFull() == Limit.WhenFull.REJECTS && !hasOwnFinding);
    }

    @Test
    void onlyASharedLimitBecomesCritical() {
        assertThat(finding(Limit.SESSIONS, LimitConsumer.principal("billing"), 100)
                        .code())
                .isEqualTo(FindingCode.LIMIT_REACHED);
        assertThat(finding(Limit.DEDUPLICATION_IDS, LimitConsumer.queue("jobs"), 100)
                        .code())
                .isEqualTo(FindingCode.LIMIT_NEAR);
    }

    @Test
    void limitOfAResourceIsVisibleOnlyToItsReaders() {
        assertThat(List.of("team-a.users", "team-b.users"))
                .extracting(cache -> finding(Limit.UNEVICTED_CACHE_BYTES, LimitConsumer.cache(cache), 90)
                        .subject()
                        .isVisibleTo(TEAM_A))
                .containsExactly(true, false);
    }

    @Test
    void largestConsumerOfASharedLimitIsOnlyInTheOperatorDetail() {
        var finding = finding(Limit.STATE_MEMORY, LimitConsumer.queue("secret"), 82);

        assertThat(finding.operatorDetail()).contains("queue secret");
        assertThat(finding.withOperatorDetail("").toString()).doesNotContain("secret");
    }
}

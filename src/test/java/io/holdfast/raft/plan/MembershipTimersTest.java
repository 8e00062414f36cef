package io.holdfast.raft.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MembershipTimersTest {

    @Test
    void delayBetweenFailedTransfersDoubles() {
        var timers = MembershipTimers.INITIAL;
        var attempts = new ArrayList<Long>();

        for (long second = 0; second < 1_000; second++) {
            long now = TimeUnit.SECONDS.toMillis(second);
            if (!timers.isPassedOver("n2", now)) {
                attempts.add(second);
                timers = timers.afterFailedTransfer("n2", now);
            }
        }

        assertThat(attempts).containsExactly(0L, 30L, 90L, 210L, 450L, 930L);
    }

    /** A failed transfer often ends the term, after which the same node is elected again. */
    @Test
    void failuresOutlastTheLeadership() {
        var timers = MembershipTimers.INITIAL.afterFailedTransfer("n2", 0).withoutLeadership();
        assertThat(timers.awaitsRetry("n2", 29_999)).isTrue();

        timers = timers.afterFailedTransfer("n2", 30_000);
        assertThat(timers.awaitsRetry("n2", 89_999)).isTrue();
    }

    @Test
    void successfulTransferResetsTheDelay() {
        var timers = MembershipTimers.INITIAL
                .afterFailedTransfer("n2", 0)
                .afterTransfer("n2", 30_000)
                .afterFailedTransfer("n2", 60_000);

        assertThat(timers.isPassedOver("n2", 89_999)).isTrue();
        assertThat(timers.isPassedOver("n2", 90_000)).isFalse();
    }

    @Test
    void onlyAFailedTransferToANodeDelaysTheWorkaroundOfABlockedLink() {
        var timers = MembershipTimers.INITIAL.afterFailedTransfer("n3", 0).afterSkippedTransfer("n2", true, 0);

        assertThat(timers.awaitsRetry("n2", 1)).isFalse();
        assertThat(timers.awaitsRetry("n3", 1)).isTrue();
    }
}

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
            if (!timers.hasDeclined("n2", now)) {
                attempts.add(second);
                timers = timers.afterFailedTransfer("n2", now);
            }
        }

        assertThat(attempts).containsExactly(0L, 30L, 90L, 210L, 450L, 930L);
    }

    @Test
    void newLeadershipForgetsTheFailures() {
        var timers = MembershipTimers.INITIAL
                .afterFailedTransfer("n2", 0)
                .withoutLeadership()
                .afterFailedTransfer("n2", 60_000);

        assertThat(timers.hasDeclined("n2", 89_999)).isTrue();
        assertThat(timers.hasDeclined("n2", 90_000)).isFalse();
    }

    @Test
    void onlyAFailedTransferDelaysTheWorkaroundOfABlockedLink() {
        var timers = MembershipTimers.INITIAL;

        assertThat(timers.afterBalancing("n2", true, 0).awaitsRetry("n2", 1)).isFalse();
        assertThat(timers.afterFailedTransfer("n2", 0).awaitsRetry("n2", 1)).isTrue();
    }
}

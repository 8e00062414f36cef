package io.holdfast.queue.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class WaitLineTest {

    private static final long FOREVER = TimeUnit.MINUTES.toNanos(10);

    private final AtomicLong messages = new AtomicLong();
    private final WaitLine line = new WaitLine(messages::get);
    private final WaitLine.Waiter first = line.enter(() -> {});
    private final WaitLine.Waiter second = line.enter(() -> {});

    @Test
    void receiveMayTakeOnlyWhatEarlierWaitersLeave() {
        messages.set(1);
        assertThat(List.of(first.allowance(), second.allowance(), line.allowance()))
                .containsExactly(WaitLine.UNLIMITED, 0L, 0L);

        messages.set(5);
        assertThat(List.of(second.allowance(), line.allowance())).containsExactly(4L, 3L);
    }

    @Test
    void waiterThatLeavesPassesItsMessageOn() {
        messages.set(1);
        line.wake();
        first.close();

        assertThat(second.await(FOREVER)).isFalse();
        assertThat(second.allowance()).isPositive();
    }

    @Test
    void eachSendInvitesTheNextWaiter() {
        line.invite(1);
        assertThat(first.await(FOREVER)).isTrue();
        assertThat(second.await(0)).isFalse();

        line.invite(1);
        assertThat(second.await(FOREVER)).isTrue();
    }

    @Test
    void waiterThatWasInvitedInVainIsNeitherInvitedAgainNorOvertaken() {
        line.invite(1);
        assertThat(first.await(FOREVER)).isTrue();
        assertThat(first.await(0)).isFalse();

        line.invite(2);
        assertThat(List.of(first.await(0), second.await(0))).containsOnly(false);
    }

    @Test
    void blockedWaiterDelaysOtherReceivesOnlyForAWhile() {
        messages.set(1);
        long start = System.nanoTime();
        line.yieldToWaiters();

        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
    }
}

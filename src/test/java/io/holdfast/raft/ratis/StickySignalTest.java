package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StickySignalTest {

    private final StickySignal stickySignal = new StickySignal("test");

    @Test
    void aSignalIsKeptForTheNextWaitingThread() throws InterruptedException {
        stickySignal.signal();

        assertThat(stickySignal.await(1, TimeUnit.HOURS)).isTrue();
        assertThat(stickySignal.await(1, TimeUnit.MILLISECONDS)).isFalse();
    }

    @Test
    void aSignalWakesAWaitingThread() throws InterruptedException {
        Thread.startVirtualThread(stickySignal::signal);

        stickySignal.await();
    }

    @Test
    void aWaitOfNoTimeReturnsAtOnce() throws InterruptedException {
        assertThat(stickySignal.await(0, TimeUnit.MILLISECONDS)).isFalse();
    }
}

package io.holdfast.raft;

import static io.holdfast.concurrent.PeriodicWork.HEALTH;
import static io.holdfast.concurrent.PeriodicWork.HEARTBEATS;
import static io.holdfast.concurrent.PeriodicWork.MEMORY;
import static io.holdfast.concurrent.PeriodicWork.REBUILD;
import static io.holdfast.concurrent.PeriodicWork.REGISTRY;
import static io.holdfast.concurrent.PeriodicWork.VERIFICATION;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.concurrent.PeriodicWork;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class NodeLifecycleTest {

    private static final Runnable FAILING = () -> {
        throw new IllegalStateException("the log is closed");
    };

    private final CountDownLatch rounds = new CountDownLatch(2);

    private void assertRoundsComplete(BooleanSupplier hasEnded, Map<PeriodicWork, Runnable> work)
            throws InterruptedException {
        var lifecycle = new NodeLifecycle(() -> {}, () -> {}, new PeriodicScheduler(), hasEnded, work);
        lifecycle.start();
        try {
            assertThat(rounds.await(30, TimeUnit.SECONDS)).isTrue();
        } finally {
            lifecycle.stop();
        }
    }

    @Test
    void checkThatHangsDoesNotDelayHeartbeats() throws InterruptedException {
        Runnable hanging = () -> LockSupport.parkNanos(TimeUnit.MINUTES.toNanos(1));

        assertRoundsComplete(
                () -> false,
                Map.of(
                        REGISTRY,
                        hanging,
                        VERIFICATION,
                        hanging,
                        REBUILD,
                        hanging,
                        HEALTH,
                        FAILING,
                        HEARTBEATS,
                        rounds::countDown));
    }

    @Test
    void failingChecksDoNotPreventLaterOnes() throws InterruptedException {
        BooleanSupplier unreadable = () -> {
            throw new NoLeaderException("unreadable");
        };

        assertRoundsComplete(
                unreadable,
                Map.of(
                        REGISTRY,
                        FAILING,
                        HEALTH,
                        FAILING,
                        VERIFICATION,
                        FAILING,
                        REBUILD,
                        FAILING,
                        MEMORY,
                        rounds::countDown));
    }

    /** Ratis closes a log after a failed write, and the checks that read it then fail. */
    @Test
    void exitIsCheckedAlthoughOtherChecksFail() throws InterruptedException {
        BooleanSupplier hasEnded = () -> {
            rounds.countDown();
            return false;
        };

        assertRoundsComplete(hasEnded, Map.of(REGISTRY, FAILING));
    }
}

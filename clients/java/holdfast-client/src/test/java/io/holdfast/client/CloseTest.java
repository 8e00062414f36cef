package io.holdfast.client;

import static io.holdfast.client.Waits.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

/** Tests what closing a client does to its grants and its callers. */
class CloseTest extends FakeNodeFixture {

    private static final String END_SESSION = "DELETE /api/v1/sessions/s1";

    @Test
    void closeWaitsUntilOtherThreadsHaveUnlocked() throws InterruptedException {
        lock.lock();
        var closer = new Thread(() -> holdfast.close(Duration.ofMinutes(1)));
        closer.start();
        eventually(() -> closer.getState() == Thread.State.TIMED_WAITING);
        var newcomer = Waits.async(holdfast.locks().lock("new")::tryLock);
        assertInstanceOf(
                IllegalStateException.class,
                assertThrows(ExecutionException.class, newcomer::get).getCause());
        holdfast.locks().acquire("nested", LockOptions.atOnce()).close();
        assertEquals(List.of(), node.calls(END_SESSION));
        lock.unlock();
        closer.join();
        assertEquals(1, node.distinctKeys(END_SESSION));
    }

    @Test
    void closeLeavesTheSessionToExpireIfAHoldIsStillInUse() throws Exception {
        var hold = Waits.async(() -> holdfast.locks().acquire("demo", LockOptions.atOnce()))
                .get();
        var loss = new CompletableFuture<GrantLoss>();
        hold.onLost(loss::complete);
        holdfast.close(Duration.ofMillis(50));
        assertEquals(GrantLoss.Reason.SESSION_ENDED, loss.get().reason());
        assertThrows(GrantLostException.class, hold::close);
        assertEquals(List.of(), node.calls(END_SESSION));
    }

    @Test
    void closeDoesNotWaitForTheLockOfATerminatedThread() throws Exception {
        assertTrue(Waits.async(lock::tryLock).get());
        holdfast.close(Duration.ofMinutes(1));
        assertEquals(1, node.distinctKeys(END_SESSION));
    }

    @Test
    void closeReturnsSoonIfTheClusterIsDown() {
        lock.lock();
        node.close();
        assertTimeout(Duration.ofSeconds(20), () -> holdfast.close());
    }

    @Test
    void closeFailsWaitingAndLaterCalls() {
        node.freeze();
        var connecting = Waits.async(lock::tryLock);
        var receiving = Waits.async(() -> holdfast.queue("jobs").receive(1, Duration.ofHours(1)));
        eventually(() -> node.calls.size() == 2);
        holdfast.close();
        for (var call : List.of(connecting, receiving)) {
            assertInstanceOf(
                    IllegalStateException.class,
                    assertThrows(ExecutionException.class, call::get).getCause());
        }
        assertThrows(IllegalStateException.class, holdfast::status);
        assertThrows(IllegalStateException.class, () -> holdfast.group("web").watch(members -> {}));
    }
}

package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(40)
class BulkheadTest {

    private static final Duration BRIEF = Duration.ofMillis(20);

    private final Bulkhead bulkhead = new Bulkhead();
    private final Wait hour = Wait.of(Duration.ofHours(1));

    @BeforeEach
    void takeAllSlots() throws InterruptedException {
        for (int slot = 0; slot < Bulkhead.SLOTS; slot++) {
            bulkhead.enter(hour, Wait.NONE, 0);
        }
    }

    @Test
    void timeoutDeadlineAndInterruptEndTheWaitWithoutTakingASlot() throws InterruptedException {
        assertNull(bulkhead.enter(Wait.of(BRIEF), Wait.NONE, 0));
        assertNull(bulkhead.enter(hour, Wait.of(BRIEF), 0));
        Thread.currentThread().interrupt();
        assertThrows(InterruptedException.class, () -> bulkhead.enter(hour, hour, 0));

        bulkhead.leave();
        assertNotNull(bulkhead.enter(hour, Wait.NONE, 0));
        assertNull(bulkhead.enter(Wait.of(BRIEF), Wait.NONE, 0));
    }

    @Test
    void progressOfOtherRequestsPostponesTheTimeout() throws Exception {
        var admission = new FutureTask<>(() -> bulkhead.enter(hour, Wait.NONE, 0));
        var thread = new Thread(admission);
        thread.start();
        Waits.eventually(() -> thread.getState() == Thread.State.TIMED_WAITING);
        Waits.sleep(2 * BRIEF.toMillis());

        bulkhead.onProgress();
        bulkhead.leave();

        assertTrue(admission.get().beginNanos() - hour.beginNanos() >= BRIEF.toNanos());
    }
}

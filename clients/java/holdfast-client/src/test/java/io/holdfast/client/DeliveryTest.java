package io.holdfast.client;

import static io.holdfast.client.Waits.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.client.FakeNode.Answer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class DeliveryTest extends FakeNodeFixture {

    private static final String EXTENSION = "PATCH /api/v1/queues/jobs/receipts/r";
    private static final Duration HOUR = Duration.ofHours(1);

    private final CountDownLatch lost = new CountDownLatch(1);

    private ReceivedMessage message(Duration visibility, Duration sinceRequest) {
        var fields = new JsonObject(Map.of("receipt", "r", "visibilityMillis", visibility.toMillis()));
        return new ReceivedMessage(holdfast.queue("jobs"), fields, System.nanoTime() - sinceRequest.toNanos());
    }

    private void assertLost(ReceivedMessage message) throws InterruptedException {
        lost.await();
        assertTrue(message.isLost());
    }

    @Test
    void extensionsAreRepeatedUntilTheMessageIsSettled() {
        var message = message(Duration.ofSeconds(9), HOUR);
        message.keepHidden(lost::countDown);
        eventually(() -> node.calls(EXTENSION).size() >= 2);
        message.acknowledge();

        // An attempt that has already begun can still arrive, but a renewal would arrive every 3 s.
        eventually(() -> {
            int extensions = node.calls(EXTENSION).size();
            Waits.sleep(4_000);
            return node.calls(EXTENSION).size() == extensions;
        });
        assertFalse(message.isLost());
    }

    @Test
    void messageIsLostWhileItsExtensionHangs() throws InterruptedException {
        node.freeze();
        var message = message(Duration.ofMillis(300), Duration.ZERO);
        message.keepHidden(lost::countDown);
        assertLost(message);
    }

    @Test
    void unansweredExtensionIsOverlappedByAnother() {
        node.on(EXTENSION, call -> {
            Waits.sleep(node.calls(EXTENSION).size() == 1 ? 600_000 : 0);
            return null;
        });
        var message = message(Duration.ofSeconds(15), HOUR);
        message.keepHidden(lost::countDown);
        assertFalse(message.isLost());
    }

    @Test
    void shardsAreExtendedSeparately() {
        node.on("/settle", Answer.NONE);
        node.on("/receipts/1-a", Answer.NONE);
        long sentNanos = System.nanoTime();
        for (var id : List.of("0-a", "1-a")) {
            var fields = new JsonObject(Map.of("id", id, "receipt", id, "visibilityMillis", 9_000));
            new ReceivedMessage(holdfast.queue("jobs"), fields, sentNanos).keepHidden(lost::countDown);
        }
        eventually(() -> !node.calls("/receipts/0-a").isEmpty() || lost.getCount() == 0);
        assertEquals(List.of(), node.calls("/settle"));
    }

    @Test
    void onlyTheSameListenerCanAddATimeout() throws InterruptedException {
        var message = message(HOUR, Duration.ZERO);
        Runnable listener = lost::countDown;
        message.keepHidden(listener);
        message.keepHidden(Duration.ofNanos(1), () -> {});
        assertFalse(message.isLost());
        message.keepHidden(Duration.ofMillis(50), listener);
        assertLost(message);
    }

    @Test
    void messageOfALongPollIsExtendedFirst() {
        var message = message(HOUR, HOUR);
        message.keepHidden(lost::countDown);
        assertEquals(1, node.calls(EXTENSION).size());
        assertFalse(message.isLost());
    }

    @Test
    void staleReceiptIsReportedBeforeTheDeadline() throws InterruptedException {
        node.on(EXTENSION, Answer.problem(503, "no-leader"), Answer.problem(410, "stale-receipt"));
        var message = message(HOUR, HOUR.dividedBy(2));
        message.keepHidden(lost::countDown);
        assertTrue(message.isLost());
        lost.await();
    }

    @Test
    void shorterExtensionAdvancesTheFirstRenewal() {
        var message = message(HOUR, Duration.ZERO);
        message.extend(Duration.ofSeconds(6));
        message.keepHidden(lost::countDown);

        eventually(() -> node.calls(EXTENSION).size() >= 2);
    }

    @Test
    void shorterExtensionAdvancesTheDeadline() throws InterruptedException {
        var message = message(HOUR, Duration.ZERO);
        message.keepHidden(lost::countDown);
        message.extend(Duration.ofMillis(100));
        assertLost(message);
    }

    @Test
    void messageIsLostAtItsTimeoutAndCanStillBeSettled() throws InterruptedException {
        var message = message(HOUR, Duration.ZERO);
        assertThrows(IllegalArgumentException.class, () -> message.keepHidden(Duration.ZERO, lost::countDown));
        message.keepHidden(Duration.ofMillis(50), lost::countDown);
        assertLost(message);
        message.fail("timeout");
        assertTrue(message.isSettled());
    }

    @Test
    void messageIsLostWhenTheClientCloses() throws InterruptedException {
        var message = message(HOUR, Duration.ZERO);
        message.keepHidden(lost::countDown);
        holdfast.close();
        assertLost(message);
    }
}

package io.holdfast.client;

import static io.holdfast.client.Waits.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.client.FakeNode.Answer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests deadlines, interrupts and cleanup while the cluster is unavailable. */
class OutageTest extends FakeNodeFixture {

    private static final Duration SHORT = Duration.ofMillis(100);
    private static final Answer NO_LEADER = Answer.problem(503, "no-leader");

    private List<Callable<?>> waits(Duration time) {
        var waits = new ArrayList<>(lockWaits(time));
        waits.add(() -> holdfast.queue("jobs").receive(1, time));
        return waits;
    }

    private List<Callable<?>> lockWaits(Duration time) {
        return List.of(
                () -> lock.tryLock(time, null),
                () -> holdfast.locks().acquire("other", LockOptions.waiting(time)),
                () -> holdfast.semaphore("db").tryAcquire(1, time),
                () -> holdfast.election("scheduler").tryCampaign("", time));
    }

    private void beginOutage(String kind) {
        if (kind.endsWith("with a session")) {
            holdfast.locks().lock("first").lock();
        }
        if (kind.startsWith("frozen")) {
            node.freeze();
        } else {
            node.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"stopped", "frozen", "frozen with a session"})
    void timedWaitsEndNearTheirDeadline(String outage) {
        beginOutage(outage);
        // A receive that may have reached a node is retried beyond its wait.
        var waits = outage.equals("stopped") ? waits(SHORT) : lockWaits(SHORT);
        for (var result : waits.stream().map(Waits::async).toList()) {
            var failure = assertThrows(ExecutionException.class, () -> result.get(10, TimeUnit.SECONDS))
                    .getCause();
            assertTrue(
                    failure instanceof ClusterUnavailableException || failure instanceof OutcomeUnknownException,
                    failure::toString);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"stopped", "frozen", "frozen with a session"})
    void interruptEndsEveryWait(String outage) {
        beginOutage(outage);
        for (var wait : waits(Duration.ofHours(1))) {
            var result = new FutureTask<>(wait);
            var thread = new Thread(result);
            thread.start();
            eventually(() -> isWaiting(thread));
            thread.interrupt();
            var failure = assertThrows(ExecutionException.class, () -> result.get(10, TimeUnit.SECONDS));
            assertInstanceOf(InterruptedException.class, failure.getCause());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST /api/v1/sessions", "/acquire"})
    void lockOutlastsTheRequestLimit(String failing) {
        connect(node.client().requestLimit(Duration.ofSeconds(1)));
        var outage = Wait.of(Duration.ofMillis(1_500));
        node.on(failing, call -> outage.isOver() ? null : NO_LEADER);
        lock.lock();
        assertTrue(lock.isHeld());
    }

    @Test
    void ticketIsCancelledIfTheServerWaitsBeyondTheDeadline() throws InterruptedException {
        holdfast.locks().lock("first").lock();
        node.on("/acquire", FakeNode.waiting("demo", "7"));
        node.on("GET /api/v1/tickets/7", call -> FakeNode.waiting("demo", "7"));
        assertFalse(lock.tryLock(SHORT, null));
        eventually(() -> node.calls("DELETE /api/v1/tickets/7").size() == 1);
    }

    @Test
    void grantThatArrivesAfterAnInterruptIsReleased() {
        beginOutage("frozen with a session");
        var waiter = Waits.async(() -> lock.tryLock(1, TimeUnit.HOURS));
        eventually(() -> node.calls("/demo/acquire").size() == 1);
        waiter.cancel(true);
        eventually(() -> node.calls("/demo/acquire").size() == 2);
        node.thaw();
        eventually(() -> node.calls("/demo/release").size() == 1);
        assertEquals(1, node.distinctKeys("/demo/acquire"));
    }

    @Test
    void acquisitionDoesNotOvertakeAPendingRelease() {
        connect(node.client().requestLimit(Duration.ofSeconds(2)));
        lock.lock();
        node.calls.clear();
        node.on("/release", call -> NO_LEADER);
        lock.unlock();
        assertThrows(ClusterUnavailableException.class, () -> lock.tryLock(SHORT, null));
        assertEquals(List.of(), node.calls("/acquire"));
        assertEquals(1, node.distinctKeys("/release"));
        node.on("/release", call -> null);
        lock.lock();
        assertTrue(lock.isHeld());
    }

    @Test
    void conversionWithAnUnknownOutcomeIsReleasedWithItsNewToken() throws InterruptedException {
        var hold = holdfast.locks().acquire("demo", LockOptions.atOnce().mode(LockMode.U));
        node.on("/convert", call -> Answer.problem(504, "outcome-unknown"));
        assertThrows(OutcomeUnknownException.class, () -> hold.convert(LockMode.X, SHORT));
        node.on("/convert", call -> FakeNode.held("demo", 99));
        hold.close();
        assertEquals("99", node.calls("/release").get(0).json().text("token"));
    }

    /** A platform thread that waits for its socket in a selector is runnable. */
    private static boolean isWaiting(Thread thread) {
        return thread.getState().name().endsWith("WAITING")
                || Stream.of(thread.getStackTrace())
                        .anyMatch(frame -> frame.getMethodName().equals("lockAndDoSelect"));
    }
}

package io.holdfast.client;

import static io.holdfast.client.Waits.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.client.FakeNode.Answer;
import io.holdfast.client.InterferingProxy.Interference;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests requests that reach a node, but get no response or a late one. */
@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
class SilentConnectionTest extends FakeNodeFixture {

    private static final Answer MESSAGE = Answer.json(200, Map.of("messages", List.of(Map.of("id", "a"))));

    private final AtomicInteger requests = new AtomicInteger();

    private static Answer silence() {
        Waits.sleep(Duration.ofMinutes(5).toMillis());
        return Answer.NONE;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void unansweredReceiveIsRetriedWithItsKeyWhateverItsWait(int waitMillis) throws InterruptedException {
        connect(Holdfast.builder().nodes(node.address()));
        node.on("/receive", call -> requests.incrementAndGet() == 1 ? silence() : MESSAGE);

        assertEquals(
                1,
                holdfast.queue("jobs").receive(1, Duration.ofMillis(waitMillis)).size());

        assertEquals(1, node.distinctKeys("/receive"));
        assertEquals("base64, requeue, retry", node.calls.get(1).header("Prefer"));
    }

    @Test
    void receiveSucceedsIfEveryResponseIsLaterThanItsWait() throws InterruptedException {
        node.on("/receive", call -> {
            Waits.sleep(2_500);
            return MESSAGE;
        });

        assertEquals(
                1, holdfast.queue("jobs").receive(1, Duration.ofMillis(100)).size());
        assertEquals(1, node.distinctKeys("/receive"));
    }

    @Test
    void retriesOfALongPollEndWithTheRequestLimit() {
        connect(node.client().requestLimit(Duration.ofSeconds(3)));
        node.on("/receive", call -> requests.incrementAndGet() == 1 ? Answer.NONE : silence());

        assertThrows(OutcomeUnknownException.class, () -> holdfast.queue("jobs").receive(1, Duration.ofHours(1)));

        assertTrue(requests.get() > 2, "a retry was given the time of a long poll");
    }

    @Test
    void lockSurvivesABalancerThatKeepsChoosingAFrozenNode() {
        node.on("/keepalive", call -> requests.incrementAndGet() <= 5 ? silence() : null);
        assertLockOutlivesAKeepalive();
    }

    @Test
    void lockSurvivesAClusterThatAnswersOnlyTheFirstKeepaliveAndLate() {
        node.on("/keepalive", call -> {
            if (requests.incrementAndGet() > 1) {
                return silence();
            }
            Waits.sleep(3_000);
            return null;
        });
        assertLockOutlivesAKeepalive();
    }

    private void assertLockOutlivesAKeepalive() {
        connect(Holdfast.builder().nodes(node.address()));
        lock.lock();
        eventually(() -> node.distinctKeys("/keepalive") >= 2 || !lock.isHeld());
        assertTrue(lock.isHeld());
        assertTrue(node.distinctKeys("/keepalive") >= 2);
        node.on("/keepalive", call -> null);
    }

    @Test
    void failureOfAGatewayIsRetriedOnANewConnection() throws IOException {
        try (var proxy = new InterferingProxy(node.address(), Interference.PATH_PREFIX)) {
            connect(node.client().nodes(proxy.address()));
            node.on("/messages", Answer.json(502, Map.of()).foreign());
            holdfast.queue("jobs").send(Content.text("a"));
            assertEquals(2, proxy.connections());
        }
    }
}

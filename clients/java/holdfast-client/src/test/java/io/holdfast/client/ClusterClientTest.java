package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.client.FakeNode.Answer;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which responses and failures are retried. */
class ClusterClientTest {

    private static final String CHANGE = "POST /change";

    /** One attempt gets a third of this. */
    private static final Duration SHORT_LIMIT = Duration.ofSeconds(9);

    private FakeNode first;
    private FakeNode second;
    private ClusterClient cluster;

    @BeforeEach
    void start() throws IOException {
        first = new FakeNode();
        second = new FakeNode();
        second.on("/readyz", call -> Answer.NONE); // the first node is tried first even if its own probe times out
        cluster = client(first.address(), second.address());
    }

    @AfterEach
    void stop() {
        cluster.close();
        first.close();
        second.close();
    }

    private static ClusterClient client(String... nodes) {
        return new ClusterClient(
                new Nodes(Arrays.stream(nodes).map(URI::create).toList()),
                () -> "hf_1_x",
                () -> null,
                Duration.ofMinutes(1));
    }

    private static Request change() {
        return Request.post("/change", Map.of());
    }

    private static String key(FakeNode node, int call) {
        return node.calls(CHANGE).get(call).header("Idempotency-Key");
    }

    @Test
    void eachChangeHasItsOwnIdempotencyKey() {
        cluster.send(change());
        cluster.send(change());
        assertNotEquals(key(first, 0), key(first, 1));
        assertEquals("forward", first.calls.get(0).header("Holdfast-Routing"));
        assertEquals("Bearer hf_1_x", first.calls.get(0).header("Authorization"));
        assertEquals(0, second.calls.size());
    }

    @Test
    void statusReportsTheLeaderWithoutOpeningASession() throws Exception {
        first.close();
        try (var holdfast = Holdfast.connect(first.address(), second.address())) {
            assertEquals(new ClusterStatus("n2", "n1"), holdfast.status());
            second.on("/cluster", call -> Answer.json(200, Map.of("node", "n2")));
            assertFalse(Waits.whenAvailable(holdfast::status).hasLeader());
            assertEquals(0, second.calls("POST /api/v1/sessions").size(), "a status request needs no session");
        }
    }

    @Test
    void refusedConnectionIsRetriedAtTheNextNode() {
        first.close();
        cluster.send(change());
        assertEquals(1, second.calls.size());
    }

    @Test
    void status503IsRetriedAtTheNextNodeWithTheSameKey() {
        first.on(CHANGE, Answer.problem(503, "no-leader").with("Retry-After", "1"));
        cluster.send(change());
        assertEquals(key(first, 0), key(second, 0));
    }

    @Test
    void unknownOutcomeIsRetriedWithTheSameKey() {
        first.on(CHANGE, Answer.problem(504, "outcome-unknown"));
        second.on(CHANGE, Answer.NONE);
        cluster.send(change());
        assertEquals(key(first, 0), key(second, 0));
        assertEquals(3, first.calls(CHANGE).size() + second.calls(CHANGE).size());
    }

    @Test
    void missingResponseIsRetriedAtTheNextNode() {
        first.freeze();
        cluster.send(change().within(SHORT_LIMIT));
        assertEquals(key(first, 0), key(second, 0));
    }

    @Test
    void stalledResponseBodyIsRetriedAtTheNextNode() {
        first.on(CHANGE, call -> {
            first.freeze();
            return Answer.json(200, Map.of()).cutOff();
        });
        cluster.send(change().within(SHORT_LIMIT));
        assertEquals(key(first, 0), key(second, 0));
    }

    @Test
    void truncatedResponseIsRetriedWithTheSameKey() {
        first.on(CHANGE, Answer.json(200, Map.of("a", 1)).cutOff());
        cluster.send(change());
        assertEquals(key(first, 0), key(second, 0));
    }

    @Test
    void responseOfAnIntermediaryIsRetriedAtTheNextNode() {
        first.on(CHANGE, Answer.json(200, Map.of()).foreign());
        cluster.send(change());
        assertEquals(key(first, 0), key(second, 0));
    }

    @Test
    void retryHonorsRetryAfter() {
        first.on(CHANGE, Answer.problem(429, "overloaded").with("Retry-After", "1"));
        long begin = System.nanoTime();
        cluster.send(change());
        assertTrue(System.nanoTime() - begin >= Duration.ofSeconds(1).toNanos());
    }

    @Test
    void lastingRejectionIsNotReportedAsALostMajority() {
        var full = Answer.problem(429, "queue-full").with("Retry-After", "3600");
        first.on(CHANGE, call -> full);
        second.on(CHANGE, call -> full);
        var request = change().readOnly().within(SHORT_LIMIT);
        var failure = assertThrows(ClusterUnavailableException.class, () -> cluster.send(request));
        assertEquals("queue-full", ((HoldfastException) failure.getCause()).code());
        assertTrue(failure.getMessage().endsWith("the detail of queue-full"), failure.getMessage());
    }

    @Test
    void replayedRejectionIsFinal() {
        var full = Answer.problem(429, "queue-full").with("Retry-After", "1");
        first.on(CHANGE, full.with("Idempotency-Replayed", "true"));
        var rejected = assertThrows(HoldfastException.class, () -> cluster.send(change()));
        assertEquals("queue-full", rejected.code());
    }

    @Test
    void rejectedRequestIsNotRetried() {
        first.on(
                CHANGE,
                Answer.problem(429, "queue-full"),
                Answer.problem(401, "unauthenticated"),
                Answer.problem(403, "forbidden"),
                Answer.problem(409, "deadlock", "retryAfterMillis", 250));
        var full = assertThrows(HoldfastException.class, () -> cluster.send(change()));
        assertEquals("queue-full", full.code());
        assertEquals("the detail of queue-full", full.getMessage());
        assertThrows(NotAllowedException.class, () -> cluster.send(change()));
        assertThrows(NotAllowedException.class, () -> cluster.send(change()));
        var deadlock = assertThrows(DeadlockException.class, () -> cluster.send(change()));
        assertEquals(Duration.ofMillis(250), deadlock.retryAfter());
        assertEquals(4, first.calls.size() + second.calls.size());
    }

    @Test
    void timeoutDistinguishesUnavailableFromUnknownOutcome() {
        // An attempt that times out makes the outcome unknown. With a deadline and one node, each has a grace period.
        var time = Duration.ofMillis(500);
        try (var single = client(first.address())) {
            first.on(CHANGE, call -> Answer.problem(503, "no-leader"));
            assertThrows(ClusterUnavailableException.class, () -> single.send(change(), Wait.of(time)));
            first.on(CHANGE, call -> Answer.problem(504, "outcome-unknown"));
            assertThrows(OutcomeUnknownException.class, () -> single.send(change(), Wait.of(time)));
        }
    }

    @Test
    void interruptEndsOnlyInterruptibleRequests() {
        first.on("GET /wait", call -> {
            Waits.sleep(300);
            return null;
        });
        Thread.currentThread().interrupt();
        cluster.send(Request.get("/wait"));
        assertTrue(Thread.currentThread().isInterrupted());
        assertThrows(InterruptedException.class, () -> cluster.sendInterruptibly(Request.get("/wait")));
        assertFalse(Thread.currentThread().isInterrupted());
    }
}

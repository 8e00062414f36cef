package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.client.FakeNode.Answer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class MessageQueueTest {

    private static final String RECEIPT = "/api/v1/queues/jobs%2Fa/receipts/r1";

    private FakeNode node;
    private Holdfast holdfast;
    private MessageQueue queue;

    @BeforeEach
    void start() throws IOException {
        node = new FakeNode();
        holdfast = node.client().build();
        queue = holdfast.queue("jobs/a");
    }

    @AfterEach
    void stop() {
        holdfast.close();
        node.close();
    }

    private static Map<String, Object> message(String encoding, Object body) {
        return Map.of(
                "id",
                "0-1",
                "receipt",
                "r1",
                "fence",
                "7",
                "contentType",
                "x/y",
                "body",
                body,
                "bodyEncoding",
                encoding);
    }

    private ReceivedMessage receive(Map<String, Object> message) throws InterruptedException {
        node.on("/receive", Answer.json(200, Map.of("messages", List.of(message))));
        return queue.receive(1, Duration.ofSeconds(10)).get(0);
    }

    @Test
    void sendPassesTheBodyUnchangedAndOptionsAsHeaders() {
        node.on("/messages", Answer.json(201, Map.of("id", "0-9")));
        var message = Message.of(Content.text("hällo"))
                .group("a b%")
                .deduplicationId("ü")
                .delay(Duration.ofSeconds(90))
                .attribute("tenant", "acme");
        assertEquals("0-9", queue.guardedBy(new Guard("a;b", 17)).send(message));
        var call = node.calls.get(0);
        assertEquals("/api/v1/queues/jobs%2Fa/messages", call.target());
        assertEquals("hällo", call.text());
        assertEquals("a%20b%25", call.header("Holdfast-Group"));
        assertEquals("%C3%BC", call.header("Holdfast-Deduplication-Id"));
        assertEquals("90000ms", call.header("Holdfast-Delay"));
        assertEquals("acme", call.header("Holdfast-Attribute-tenant"));
        assertEquals("lock=a%3Bb;token=17", call.header("If-Fence"));
    }

    @Test
    void receiveDecodesEachBodyEncoding() throws InterruptedException {
        assertEquals(
                "{\"a\":[1]}",
                receive(message("json", Map.of("a", List.of(1)))).body().text());
        assertEquals("hällo", receive(message("text", "hällo")).body().text());
        assertArrayEquals(
                new byte[] {1, -1}, receive(message("base64", "Af8=")).body().bytes());
    }

    @Test
    void settlementUsesTheReceipt() throws InterruptedException {
        var message = receive(message("text", ""));
        assertEquals(7, message.fence());
        message.extend(Duration.ofMinutes(1));
        assertFalse(message.isSettled());
        message.fail("no route", Duration.ofSeconds(5));
        assertTrue(message.isSettled());
        message.release();
        message.bury("not an order");
        message.acknowledge();
        assertEquals("60000ms", node.calls("PATCH " + RECEIPT).get(0).json().text("visibility"));
        assertEquals("5000ms", node.calls(RECEIPT + "/fail").get(0).json().text("delay"));
        assertEquals(1, node.calls(RECEIPT + "/release").size());
        assertEquals("not an order", node.calls(RECEIPT + "/dead").get(0).json().text("reason"));
        assertEquals(1, node.calls("DELETE " + RECEIPT).size());
    }

    @Test
    void failureReasonMayBeNullOrLong() throws InterruptedException {
        var message = receive(message("text", ""));
        message.fail(null);
        message.fail("x".repeat(1_000));
        var failures = node.calls(RECEIPT + "/fail");
        assertEquals("{}", failures.get(0).text());
        assertEquals(255, failures.get(1).json().text("reason").length());
    }

    @Test
    void settlingARedeliveredMessageThrowsStaleReceipt() throws InterruptedException {
        var message = receive(message("text", ""));
        node.on("/receipts/r1", Answer.problem(410, "stale-receipt"));
        assertEquals(
                "stale-receipt",
                assertThrows(HoldfastException.class, message::acknowledge).code());
    }

    @Test
    void receiveRepeatsItsKeyAndBodyOnceAnAttemptMayHaveTakenMessages() throws InterruptedException {
        var empty = new Answer(204, Map.of(), new byte[0], 0);
        node.on("/receive", Answer.problem(503, "no-leader"), Answer.NONE, empty, empty);
        assertTrue(queue.receive(10, Duration.ofSeconds(20)).isEmpty());
        assertEquals(
                List.of("base64, requeue", "base64, requeue", "base64, requeue, retry", "base64, requeue"),
                node.calls.stream().map(call -> call.header("Prefer")).toList());
        assertEquals(
                node.calls.get(1).header("Idempotency-Key"), node.calls.get(2).header("Idempotency-Key"));
        assertEquals(node.calls.get(1).text(), node.calls.get(2).text());
        assertEquals(3, node.distinctKeys("/receive"));
    }

    @Test
    void createIfMissingAcceptsAnExistingQueueAlsoFromAnEarlierNode() {
        node.on(
                "PUT /api/v1/queues/jobs%2Fa",
                Answer.json(201, Map.of()), Answer.json(200, Map.of()), Answer.problem(412, "version-differs"));
        assertTrue(queue.createIfMissing(Map.of("failuresMax", 3)));
        assertEquals("*", node.calls.get(0).header("If-None-Match"));
        assertFalse(queue.createIfMissing(Map.of()));
        assertFalse(queue.createIfMissing(Map.of()));
    }

    @Test
    void batchAcknowledgementReturnsStaleMessages() throws InterruptedException {
        var messages = new ArrayList<Map<String, Object>>();
        var outcomes = new ArrayList<Map<String, Object>>();
        for (var outcome : List.of("done", "already", "stale", "unavailable")) {
            messages.add(Map.of("id", outcome, "receipt", outcome));
            outcomes.add(Map.of("receipt", outcome, "outcome", outcome));
        }
        node.on("/receive", Answer.json(200, Map.of("messages", messages)));
        node.on("/settle", Answer.json(200, Map.of("outcomes", outcomes)));
        var stale = queue.acknowledge(queue.receive(4, Duration.ZERO));
        assertEquals(List.of("stale"), stale.stream().map(ReceivedMessage::id).toList());
        assertEquals(
                1,
                node.calls("DELETE /api/v1/queues/jobs%2Fa/receipts/unavailable")
                        .size());
    }

    private static Answer results(Map<?, ?>... items) {
        return Answer.json(200, Map.of("messages", List.of(items)));
    }

    private static List<Message> batch(int size) {
        return Collections.nCopies(size, Message.of(Content.text("x")));
    }

    @Test
    void batchIsRetriedWithTheSameKeyUntilEachMessageHasAResult() {
        var unavailable = Map.of("status", 503);
        node.on(
                "/batch",
                results(Map.of("status", 201, "id", "a"), unavailable),
                results(unavailable, Map.of("status", 201, "id", "b")));
        assertEquals(List.of("a", "b"), queue.sendAll(batch(2)));
        assertEquals(
                node.calls.get(0).header("Idempotency-Key"), node.calls.get(1).header("Idempotency-Key"));
    }

    @Test
    void partlyFailedBatchReportsThePositionAndCauseOfEachFailure() {
        node.on(
                "/batch",
                results(Map.of("status", 201), Map.of("status", 429, "code", "queue-full"), Map.of("status", 504)),
                Answer.problem(412, "guard-failed"));
        var failures = assertThrows(BatchException.class, () -> queue.sendAll(batch(3)))
                .failures();
        assertEquals(Set.of(1, 2), failures.keySet());
        assertEquals("queue-full", failures.get(1).code());
        assertInstanceOf(OutcomeUnknownException.class, failures.get(2));
    }

    @Test
    void uncertainReceiveIsContinuedOnlyUnderItsGuard() throws InterruptedException {
        holdfast.close();
        holdfast = node.client().requestLimit(Duration.ofSeconds(6)).build();
        var jobs = holdfast.queue("jobs");
        var guard = new Guard("demo", 1);
        node.on("/receive", call -> Answer.problem(504, "outcome-unknown"));
        assertThrows(OutcomeUnknownException.class, () -> jobs.guardedBy(guard).receive(1, Duration.ZERO));
        var key = node.calls("/receive").get(0).header("Idempotency-Key");
        node.on("/receive", call -> {
            var id = call.header("Idempotency-Key").equals(key) ? "lost" : "new";
            return Answer.json(200, Map.of("messages", List.of(Map.of("id", id))));
        });

        assertEquals("new", jobs.receive(1, Duration.ZERO).get(0).id());
        assertEquals(
                "lost", jobs.guardedBy(guard).receive(1, Duration.ZERO).get(0).id());
    }

    @Test
    void emptyBatchSendsNoRequest() {
        assertEquals(List.of(), queue.sendAll(batch(0)));
        assertEquals(List.of(), node.calls);
    }

    @Test
    void interceptorModifiesEachMessageOfABatch() {
        node.on("/batch", results(Map.of("status", 201, "id", "a"), Map.of("status", 201, "id", "b")));
        var count = new AtomicInteger();
        SendInterceptor numbering = (target, message, send) -> send.apply(message.group("g" + count.incrementAndGet()));
        try (var client = Holdfast.builder()
                .nodes(node.address())
                .sendInterceptor(numbering)
                .build()) {
            assertEquals(List.of("a", "b"), client.queue("jobs").sendAll(batch(2)));
        }
        var sent = node.calls.get(0).json().objects("messages");
        assertEquals(
                List.of("g1", "g2"),
                sent.stream().map(item -> item.text("group")).toList());
    }
}

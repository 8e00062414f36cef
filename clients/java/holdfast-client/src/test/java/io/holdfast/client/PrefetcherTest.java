package io.holdfast.client;

import static io.holdfast.client.Waits.eventually;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.client.FakeNode.Answer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrefetcherTest extends FakeNodeFixture {

    private static final Duration HOUR = Duration.ofHours(1);

    /** Without demand, a prefetcher releases its messages after the visibility timeout of the latest one. */
    private static final Map<String, ?> WITHOUT_STALL = message("last", HOUR);

    private final BlockingQueue<Answer> responses = new LinkedBlockingQueue<>();
    private volatile Runnable onReceive = () -> {};
    private MessageQueue jobs;

    @BeforeEach
    void serveQueue() {
        jobs = holdfast.queue("jobs");
        node.on("/receive", call -> nextResponse());
        node.on("/settle", call -> call.text().contains("\"receive\"") ? nextResponse() : null);
    }

    private Answer nextResponse() {
        onReceive.run();
        var response = responses.poll();
        if (response != null) {
            return response;
        }
        Waits.sleep(50);
        return Answer.json(200, Map.of());
    }

    private void deliver(Map<?, ?>... messages) {
        responses.add(Answer.json(200, Map.of("messages", List.of(messages))));
    }

    private static Map<String, ?> message(String id) {
        return message(id, HOUR);
    }

    private static Map<String, ?> message(String id, Duration visibility) {
        return Map.of("id", id, "receipt", id, "visibilityMillis", visibility.toMillis());
    }

    private boolean wasSent(String... parts) {
        return node.calls.stream().anyMatch(call -> Stream.of(parts).allMatch(call.text()::contains));
    }

    private boolean wasAcknowledged(String id) {
        return wasSent("\"acks\"", '"' + id + '"')
                || !node.calls("DELETE /api/v1/queues/jobs/receipts/" + id).isEmpty();
    }

    private void consume(Consumer<ReceivedMessage> work) throws InterruptedException {
        try (Prefetcher prefetcher = jobs.prefetch(20)) {
            while (true) {
                for (ReceivedMessage message : prefetcher.receive(Duration.ofSeconds(20))) {
                    work.accept(message);
                    prefetcher.acknowledge(message);
                }
            }
        }
    }

    @Test
    void interruptedConsumerAcknowledgesItsWorkAndReleasesTheRest() {
        deliver(message("a"), message("b"), message("c"));
        var seen = new ArrayList<String>();
        assertThrows(
                InterruptedException.class,
                () -> consume(message -> {
                    seen.add(message.id());
                    Thread.currentThread().interrupt();
                }));

        assertEquals(List.of("a"), seen);
        assertTrue(wasSent("\"max\":21", "\"onePerGroup\":true"));
        assertTrue(wasAcknowledged("a"));
        assertTrue(wasSent("releases", "\"b\"", "\"c\""));
    }

    @Test
    void acknowledgementIsSentWithoutAnotherReceive() throws InterruptedException {
        deliver(message("a"), message("b"));
        try (var prefetcher = jobs.prefetch(1)) {
            var message = prefetcher.receive(HOUR).get(0);
            prefetcher.acknowledge(message);
            eventually(message::isSettled);
            assertEquals(1, node.calls("/receive").size());
            assertEquals(List.of(), node.calls("/settle"));
        }
    }

    private long requestedMessages() {
        return node.calls("/receive").stream()
                .mapToLong(call -> call.json().number("max", 0))
                .sum();
    }

    /** Starts threads that each take one message. Their first call counts as the end of a quick job. */
    private static void startIdleThreads(Prefetcher prefetcher, int count) {
        for (int i = 0; i < count; i++) {
            new Thread(() -> assertDoesNotThrow(() -> prefetcher.receive(HOUR))).start();
        }
    }

    @Test
    void receiveWithoutAResponseDoesNotBlockOtherThreads() {
        var released = new CountDownLatch(1);
        onReceive = () -> Waits.await(released);
        try (var prefetcher = jobs.prefetch(2)) {
            startIdleThreads(prefetcher, 20);
            eventually(() -> requestedMessages() >= 20);
            released.countDown();
        }
    }

    @Test
    void threadsThatBecomeIdleDuringAReceiveShareTheNextOne() {
        var released = new CountDownLatch(1);
        onReceive = () -> Waits.await(released);
        try (var prefetcher = jobs.prefetch(1)) {
            long began = System.nanoTime();
            startIdleThreads(prefetcher, 60);
            eventually(() -> requestedMessages() >= 60);
            int receives = node.calls("/receive").size();
            long millis = Duration.ofNanos(System.nanoTime() - began).toMillis();
            released.countDown();
            // One may start every 20 ms. Without sharing, every second thread would start one.
            assertTrue(receives <= 1 + millis / 20, receives + " receives in " + millis + " ms");
        }
    }

    @Test
    void waitingMessageIsExtended() throws InterruptedException {
        deliver(message("a"), message("b", Duration.ofMillis(300)), WITHOUT_STALL);
        try (var prefetcher = jobs.prefetch(2)) {
            prefetcher.receive(HOUR);
            eventually(() -> node.calls("PATCH /api/v1/queues/jobs/receipts/b").size() >= 3);
        }
    }

    @Test
    void messagesOfOneReceiveAreExtendedTogetherUntilTheyAreLost() throws InterruptedException {
        var outcomes = List.of(Map.of("outcome", "stale"), Map.of("outcome", "done"));
        node.on("/settle", call -> Answer.json(200, Map.of("outcomes", outcomes)));
        var visibility = Duration.ofMillis(300);
        deliver(message("a"), message("b", visibility), message("c", visibility), WITHOUT_STALL);
        try (var prefetcher = jobs.prefetch(3)) {
            prefetcher.receive(HOUR);
            eventually(() -> node.calls("/receipts/c").size() >= 2);
            assertTrue(wasSent("extends", "\"b\"", "\"c\""));
            assertEquals(List.of(), node.calls("/receipts/b"));
        }
    }

    @Test
    void batchWithALostMessageIsReleasedAsAWhole() throws InterruptedException {
        node.on("/receipts/b", call -> Answer.problem(410, "stale-receipt"));
        onReceive = () -> Waits.sleep(20);
        deliver(message("a"), message("b", Duration.ofMillis(10)));
        deliver(message("c"));
        try (var prefetcher = jobs.prefetch(2, 2)) {
            assertEquals("c", prefetcher.receive(HOUR).get(0).id());
        }
        assertTrue(wasSent("releases", "\"a\"", "\"b\""));
        assertFalse(wasSent("onePerGroup"));
    }

    @Test
    void messageThatArrivesAfterTheStopIsReleased() throws InterruptedException {
        var stopped = new CountDownLatch(1);
        onReceive = () -> Waits.await(stopped);
        deliver(message("a"));
        try (var prefetcher = jobs.prefetch(5)) {
            assertEquals(List.of(), prefetcher.receive(Duration.ZERO));
            prefetcher.stop();
            stopped.countDown();
            assertEquals(List.of(), prefetcher.receive(HOUR));
        }
        assertTrue(wasSent("releases", "\"a\""));
    }

    @Test
    void failedReceiveIsReportedAndRetriedByTheNextCall() throws InterruptedException {
        responses.add(Answer.problem(404, "queue-unknown"));
        deliver(message("a"));
        try (var prefetcher = jobs.prefetch(5)) {
            assertEquals(
                    "queue-unknown",
                    assertThrows(HoldfastException.class, () -> prefetcher.receive(HOUR))
                            .code());
            assertEquals("a", prefetcher.receive(HOUR).get(0).id());
        }
    }

    @Test
    void closingTheClientEndsAReceive() {
        try (var prefetcher = jobs.prefetch(5)) {
            var receive = Waits.async(() -> assertThrows(IllegalStateException.class, () -> prefetcher.receive(HOUR)));
            eventually(() -> !node.calls("/receive").isEmpty());
            holdfast.close();
            eventually(() -> receive.get().getMessage().contains("closed"));
        }
    }

    private static Map<String, ?> redelivered(String id) {
        return Map.of("id", id, "receipt", id, "attempt", 2);
    }

    private List<String> starts() {
        return node.calls.stream()
                .filter(call -> call.header("Prefer").equals("start"))
                .map(FakeNode.Call::text)
                .toList();
    }

    private void answerStarts(Function<String, Answer> answer) {
        node.on("/settle", call -> call.header("Prefer").equals("start") ? answer.apply(call.text()) : null);
    }

    private static Answer outcome(String outcome) {
        return Answer.json(200, Map.of("outcomes", List.of(Map.of("outcome", outcome))));
    }

    @Test
    void onlyARedeliveredMessageIsStartedAndAcknowledgedInTheForeground() throws InterruptedException {
        answerStarts(start -> outcome("done"));
        deliver(message("a"), redelivered("b"), redelivered("c"));
        try (var prefetcher = jobs.prefetch(2)) {
            prefetcher.receive(HOUR);
            assertEquals(List.of(), starts());

            var second = prefetcher.receive(HOUR).get(0);
            assertEquals(1, starts().size());
            assertTrue(starts().get(0).contains("\"b\"") && !starts().get(0).contains("\"c\""));
            prefetcher.acknowledge(second);
            assertTrue(second.isSettled());
        }
        assertEquals("base64, requeue, prefetch", node.calls.get(0).header("Prefer"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"stale", "unknown"})
    void messageWhoseStartIsNotConfirmedIsSkipped(String outcome) throws InterruptedException {
        answerStarts(start -> outcome(outcome));
        deliver(redelivered("a"), message("b"));
        try (var prefetcher = jobs.prefetch(2)) {
            assertEquals("b", prefetcher.receive(HOUR).get(0).id());
        }
    }

    @Test
    void messageWhoseStartFailsIsReleased() {
        answerStarts(start -> Answer.problem(403, "forbidden"));
        deliver(redelivered("a"));
        try (var prefetcher = jobs.prefetch(2)) {
            assertThrows(NotAllowedException.class, () -> prefetcher.receive(HOUR));
            eventually(() -> wasSent("releases", "\"a\""));
        }
    }

    @Test
    void withoutProgressTheWaitingMessagesAreReleasedAndNoMoreAreReceived() throws InterruptedException {
        var visibility = Duration.ofMillis(500);
        deliver(message("a"), message("b", visibility));
        try (var prefetcher = jobs.prefetch(5)) {
            prefetcher.receive(HOUR);
            eventually(() -> wasSent("releases", "\"b\""));

            deliver(message("c"));
            Waits.sleep(visibility.toMillis());
            assertEquals(1, responses.size());
            assertEquals("c", prefetcher.receive(HOUR).get(0).id());
        }
    }

    @Test
    void prefetchingResumesOnlyAfterAJobThatIsShorterThanTheVisibilityTimeout() throws InterruptedException {
        deliver(message("a"), message("b", Duration.ofMillis(500)));
        try (var prefetcher = jobs.prefetch(5)) {
            prefetcher.receive(HOUR);
            eventually(() -> wasSent("releases", "\"b\""));
            node.calls.clear();

            deliver(message("c"));
            prefetcher.receive(HOUR);
            assertTrue(wasSent("\"max\":1"));
            assertFalse(wasSent("\"max\":6"));

            deliver(message("d"));
            prefetcher.receive(HOUR);
            assertTrue(wasSent("\"max\":6"));
        }
    }

    @Test
    void slowClusterGetsLargerBatchesInsteadOfMoreRequests() throws InterruptedException {
        var ids = IntStream.range(0, 30).mapToObj(number -> "m" + number).toList();
        deliver(ids.stream().map(PrefetcherTest::message).toArray(Map[]::new));
        try (var prefetcher = jobs.prefetch(40)) {
            var first = prefetcher.receive(HOUR);
            node.freeze();
            node.calls.clear();
            prefetcher.acknowledgeAll(first);
            for (int left = ids.size() - 1; left > 0; left--) {
                Waits.sleep(60);
                prefetcher.acknowledgeAll(prefetcher.receive(HOUR));
            }
            assertTrue(node.calls.size() <= 2, node.calls.size() + " requests");
            node.thaw();
            eventually(() -> ids.stream().allMatch(this::wasAcknowledged));
        }
    }

    @Test
    void closeEndsWithItsTimeoutIfTheClusterIsSilent() throws InterruptedException {
        deliver(message("a"), message("b"));
        var prefetcher = jobs.prefetch(5);
        var message = prefetcher.receive(HOUR).get(0);
        node.freeze();
        prefetcher.acknowledge(message);

        prefetcher.close(Duration.ofMillis(200));

        assertFalse(message.isSettled());
        node.thaw();
        eventually(() -> wasSent("releases", "\"b\""));
    }

    @Test
    void invalidSizesAreRejected() {
        assertThrows(IllegalArgumentException.class, () -> jobs.prefetch(0));
        assertThrows(IllegalArgumentException.class, () -> jobs.prefetch(1_001));
        assertThrows(IllegalArgumentException.class, () -> jobs.prefetch(5, 10));
        assertThrows(IllegalArgumentException.class, () -> jobs.prefetch(500, 101));
    }
}

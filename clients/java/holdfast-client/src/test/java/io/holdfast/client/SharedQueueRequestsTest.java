package io.holdfast.client;

import static io.holdfast.client.Waits.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.client.FakeNode.Answer;
import io.holdfast.client.FakeNode.Call;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that concurrent calls of a queue share requests, and that each keeps its own result. */
class SharedQueueRequestsTest extends FakeNodeFixture {

    private static final int THREADS = 12;
    private static final Answer EMPTY = new Answer(204, Map.of(), new byte[0], 0);

    /** A call that may run in several rounds. */
    private interface Check {
        void run(int thread) throws Exception;
    }

    private MessageQueue queue() {
        return holdfast.queue("jobs");
    }

    /** Delays the responses, so that calls accumulate. */
    private void slowly(String end, Function<Call, Answer> answer) {
        node.on(end, call -> {
            Waits.sleep(10);
            return answer.apply(call);
        });
    }

    private static <T> List<Future<T>> inParallel(int threads, IntFunction<Callable<T>> task) {
        return IntStream.range(0, threads)
                .mapToObj(thread -> Waits.async(task.apply(thread)))
                .toList();
    }

    /** Runs a check on many threads, in rounds, until the scheduler has produced the wanted situation. */
    private static void repeatUntil(BooleanSupplier hasOccurred, Check check) throws Exception {
        do {
            for (var result : inParallel(THREADS, thread -> () -> {
                check.run(thread);
                return null;
            })) {
                result.get();
            }
        } while (!hasOccurred.getAsBoolean());
    }

    private static List<String> bodies(Call batch) {
        return batch.json().objects("messages").stream()
                .map(item -> new String(Base64.getDecoder().decode(item.text("base64")), StandardCharsets.UTF_8))
                .toList();
    }

    private static Answer results(Call batch, Function<String, Map<String, Object>> result) {
        return Answer.json(
                200, Map.of("messages", bodies(batch).stream().map(result).toList()));
    }

    private static Map<String, Object> accepted(String body) {
        return Map.of("status", 201, "id", body);
    }

    private static Map<String, Object> message(String receipt) {
        return Map.of("id", receipt, "receipt", receipt);
    }

    private ReceivedMessage received(String receipt) {
        return new ReceivedMessage(queue(), new JsonObject(message(receipt)), System.nanoTime());
    }

    private void sendsItsNumber(int thread) {
        assertEquals("m" + thread, queue().send(Content.text("m" + thread)));
    }

    @Test
    void rejectedMessageGetsItsFullProblemAndFailsNoOther() throws Exception {
        slowly(
                "/messages",
                call -> call.text().equals("m5")
                        ? Answer.problem(413, "body-too-large", "limitBytes", 7)
                        : Answer.json(201, accepted(call.text())));
        slowly("/batch", call -> results(call, body -> body.equals("m5") ? Map.of("status", 413) : accepted(body)));
        repeatUntil(
                () -> node.calls("/batch").stream()
                        .anyMatch(call -> bodies(call).contains("m5")),
                thread -> {
                    if (thread == 5) {
                        assertEquals(
                                7L,
                                assertThrows(HoldfastException.class, () -> sendsItsNumber(5))
                                        .fields()
                                        .get("limitBytes"));
                    } else {
                        sendsItsNumber(thread);
                    }
                });
    }

    @Test
    void messageWithAnUnknownOutcomeIsRetriedOnlyInItsBatch() throws Exception {
        var keys = ConcurrentHashMap.<String>newKeySet();
        slowly("/messages", call -> Answer.json(201, accepted(call.text())));
        slowly("/batch", call -> {
            boolean isFirst = keys.add(call.header("Idempotency-Key"));
            var last = bodies(call).get(bodies(call).size() - 1);
            return results(call, body -> isFirst && body.equals(last) ? Map.of("status", 504) : accepted(body));
        });
        var sent = new AtomicInteger();
        repeatUntil(() -> !keys.isEmpty(), thread -> sendsItsNumber(sent.incrementAndGet()));
        var requests = new HashSet<String>();
        int messages = node.calls.stream()
                .filter(call -> requests.add(call.header("Idempotency-Key")))
                .mapToInt(
                        call -> call.target().endsWith("/batch") ? bodies(call).size() : 1)
                .sum();
        assertEquals(sent.get(), messages);
    }

    @Test
    void batchThatAProxyRejectsIsSentOneByOne() throws Exception {
        slowly("/messages", call -> Answer.json(201, accepted(call.text())));
        slowly("/batch", call -> new Answer(413, Map.of(), new byte[0], 0));
        repeatUntil(() -> !node.calls("/batch").isEmpty(), this::sendsItsNumber);
    }

    @Test
    void batchesStayBelowOneMebibyte() throws Exception {
        slowly("/messages", call -> Answer.json(201, accepted("id")));
        slowly("/batch", call -> results(call, body -> accepted("id")));
        var large = Content.text("x".repeat(65_000));
        repeatUntil(() -> !node.calls("/batch").isEmpty(), thread -> {
            for (var sent : inParallel(2, number -> () -> queue().send(large))) {
                sent.get();
            }
        });
        assertTrue(node.calls.stream().allMatch(call -> call.body().length < 1 << 20));
    }

    @Test
    void guardedMessageKeepsItsOwnGuard() throws Exception {
        slowly("/messages", call -> Answer.json(201, accepted(call.header("If-Fence"))));
        repeatUntil(
                () -> true,
                thread -> assertEquals(
                        "lock=a;token=" + thread,
                        queue().guardedBy(new Guard("a", thread)).send(Content.text(""))));
    }

    @Test
    void messageThatABatchWouldTreatDifferentlyIsSentAlone() {
        var plain = Message.of(Content.json("ü")).group("a").attribute("Tenant", "ü");
        assertTrue(plain.isSameInBatch());
        for (var message : List.of(
                plain.attribute("tenant", "b"),
                plain.attribute("a b", ""),
                plain.attribute("long", "ü".repeat(1_000)),
                Message.of(Content.jsonText("\"\\uD800\"")),
                Message.of(new Content("text/plain ", new byte[0])),
                Message.of(new Content("Application/CloudEvents+json", new byte[0])))) {
            assertFalse(message.isSameInBatch());
        }
    }

    @Test
    void settlementsOfAllKindsKeepTheirOwnOutcomes() throws Exception {
        slowly("", call -> {
            if (!call.target().endsWith("/settle")) {
                return call.target().contains("stale") ? Answer.problem(410, "stale-receipt") : null;
            }
            var outcomes = List.of("acks", "fails", "releases", "extends", "dead").stream()
                    .flatMap(list -> call.json().list(list).stream())
                    .map(item -> Map.of("outcome", item.toString().contains("stale") ? "stale" : "done"));
            return Answer.json(200, Map.of("outcomes", outcomes.toList()));
        });
        repeatUntil(
                () -> node.calls("/settle").stream()
                        .anyMatch(call -> call.json().members().size() > 2),
                thread -> {
                    var message = received((thread % 2 == 0 ? "stale" : "r") + thread);
                    var settlement = List.<Runnable>of(
                                    () -> message.bury("no"),
                                    () -> message.extend(Duration.ofMinutes(1)),
                                    message::release,
                                    () -> message.fail("no"),
                                    message::acknowledge)
                            .get(thread % 5);
                    if (thread % 2 == 0) {
                        assertEquals(
                                "stale-receipt",
                                assertThrows(HoldfastException.class, settlement::run)
                                        .code());
                    } else {
                        settlement.run();
                    }
                });
    }

    @Test
    void acknowledgeAndReceiveTakesOneRequestAndRepeatsOnlyUndecidedAcknowledgements() throws Exception {
        var names = List.of("done", "stale", "unknown");
        var outcomes = names.stream().map(name -> Map.of("outcome", name)).toList();
        node.on("/settle", Answer.json(200, Map.of("outcomes", outcomes, "messages", List.of(message("next")))));
        var done = names.stream().map(this::received).toList();
        assertEquals(
                "next",
                queue().acknowledgeAndReceive(done, 5, Duration.ofSeconds(10))
                        .get(0)
                        .id());
        assertEquals(
                List.of(true, false, true),
                done.stream().map(ReceivedMessage::isSettled).toList());
        assertEquals(names, node.calls.get(0).json().list("acks"));
        assertEquals(5, node.calls.get(0).json().object("receive").number("max", 0));
        assertEquals(2, node.calls.size());
        assertEquals(
                1, node.calls("DELETE /api/v1/queues/jobs/receipts/unknown").size());
    }

    /** A consumer that needs more commits per message than its producer falls behind. */
    @Test
    void plainReceivesAreInterspersedOnlyIfThereAreOtherShards() throws Exception {
        var next = Answer.json(
                200, Map.of("outcomes", List.of(Map.of("outcome", "done")), "messages", List.of(message("next"))));
        node.on("/receive", call -> next);
        for (boolean hasOneShard : List.of(true, false)) {
            node.on("/settle", call -> hasOneShard ? next.with("Holdfast-Queue-Leader", "n1") : next);
            for (int i = 0; i < 40; i++) {
                queue().acknowledgeAndReceive(List.of(received("r")), 1, Duration.ofSeconds(10));
            }
            assertEquals(hasOneShard, node.calls("/receive").isEmpty());
        }
    }

    @Test
    void failedReceiveIsReportedAfterTheAcknowledgement() {
        node.on(
                "/settle",
                Answer.json(
                        200, Map.of("outcomes", List.of(Map.of("outcome", "done")), "receiveCode", "queue-paused")));
        node.on("/receive", Answer.problem(409, "queue-paused"));
        var done = received("r");
        var failure = assertThrows(
                HoldfastException.class, () -> queue().acknowledgeAndReceive(List.of(done), 1, Duration.ZERO));
        assertEquals("queue-paused", failure.code());
        assertTrue(done.isSettled());
    }

    /** Makes the node deliver up to the given number of messages per request, and returns the receipts delivered. */
    private Set<String> deliver(int most) {
        var delivered = ConcurrentHashMap.<String>newKeySet();
        var count = new AtomicInteger();
        slowly("/receive", call -> {
            long max = call.json().number("max", 0);
            if (max > 1 && !call.json().isTrue("onePerGroup")) {
                return Answer.problem(400, "bad-request");
            }
            var receipts = IntStream.range(0, (int) Math.min(most, max))
                    .mapToObj(index -> "r" + count.incrementAndGet())
                    .toList();
            delivered.addAll(receipts);
            return Answer.json(
                    200,
                    Map.of(
                            "messages",
                            receipts.stream()
                                    .map(SharedQueueRequestsTest::message)
                                    .toList()));
        });
        return delivered;
    }

    @Test
    void partlyFilledSharedReceiveDoesNotMakeTheQueueLookEmpty() throws Exception {
        var delivered = deliver(2);
        repeatUntil(() -> node.calls.stream().anyMatch(call -> call.json().number("max", 0) > 2), thread -> {
            var messages = queue().receive(1, Duration.ZERO);
            assertEquals(1, messages.size());
            assertTrue(delivered.remove(messages.get(0).id()));
        });
        assertEquals(Set.of(), delivered);
    }

    @Test
    void messageOfAnInterruptedReceiverIsReleased() throws Exception {
        var isShared = new AtomicBoolean();
        var interrupted = new CountDownLatch(1);
        slowly("/receive", call -> {
            if (call.json().number("max", 0) == 1 || isShared.getAndSet(true)) {
                return EMPTY;
            }
            Waits.await(interrupted);
            return Answer.json(200, Map.of("messages", List.of(message("r"))));
        });
        var receivers = IntStream.range(0, THREADS)
                .mapToObj(thread -> new Thread(new FutureTask<>(() -> {
                    while (true) {
                        queue().receive(1, Duration.ZERO);
                    }
                })))
                .toList();
        receivers.forEach(Thread::start);
        eventually(isShared::get);
        for (var receiver : receivers) {
            receiver.interrupt();
            receiver.join();
        }
        interrupted.countDown();
        eventually(() -> node.calls("/receipts/r/release").size() == 1);
    }

    @Test
    void idleReceiversShareOnePollAndAreAllServed() throws Exception {
        var available = new Semaphore(0);
        var polls = new AtomicInteger();
        node.on("/receive", call -> {
            if (List.of("", "0ms").contains(call.json().text("wait"))) {
                return EMPTY;
            }
            polls.incrementAndGet();
            available.acquireUninterruptibly();
            return Answer.json(200, Map.of("messages", List.of(message("r"))));
        });
        var first = new FutureTask<>(() -> queue().receive(1, Duration.ofHours(1)));
        var poller = new Thread(first);
        poller.start();
        eventually(() -> polls.get() == 1);
        var others = inParallel(50, thread -> () -> queue().receive(1 + thread % 2, Duration.ofHours(1)));
        assertEquals(List.of(), queue().receive(1, Duration.ofMillis(200)));
        assertEquals(1, polls.get());

        poller.interrupt();
        assertInstanceOf(
                InterruptedException.class,
                assertThrows(ExecutionException.class, first::get).getCause());
        available.release(1 + others.size());
        for (var other : others) {
            assertEquals(1, other.get().size());
        }
    }

    @Test
    void closeEndsAllIdleReceivers() {
        node.on("/receive", call -> {
            Waits.sleep(call.json().text("wait").equals("20000ms") ? 60_000 : 0);
            return EMPTY;
        });
        var receivers = inParallel(THREADS, thread -> () -> queue().receive(2, Duration.ofHours(1)));
        eventually(() -> node.calls.size() >= THREADS);
        holdfast.close();
        for (var receiver : receivers) {
            assertInstanceOf(
                    IllegalStateException.class,
                    assertThrows(ExecutionException.class, receiver::get).getCause());
        }
    }
}

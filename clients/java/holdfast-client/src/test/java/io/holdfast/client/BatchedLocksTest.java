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
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests lock batches, and the grants that the session's feed announces. */
class BatchedLocksTest extends FakeNodeFixture {

    private static final String TICKET = "GET /api/v1/tickets/7";
    private static final Map<String, ?> HELD =
            Map.of("status", 200, "held", Map.of("lock", "demo", "state", "HELD", "token", "3"));
    private static final Map<String, ?> WAITING =
            Map.of("status", 202, "waiting", Map.of("state", "WAITING", "ticket", "7"));

    private final BlockingQueue<Answer> feed = new LinkedBlockingQueue<>();
    private final List<JsonObject> operations = new CopyOnWriteArrayList<>();
    private volatile Function<JsonObject, Map<String, ?>> acquisitions = operation -> WAITING;
    private volatile Map<String, ?> cancellation = Map.of("status", 200, "cancelled", Map.of("state", "CANCELLED"));

    @BeforeEach
    void script() {
        node.on("/events", call -> call.target().contains("since=oldest") ? events() : nextPage());
        node.on("/locks/batch", this::batch);
        node.on(TICKET, call -> FakeNode.waiting("demo", "7"));
    }

    private Answer nextPage() {
        try {
            return feed.take();
        } catch (InterruptedException e) {
            return Answer.NONE;
        }
    }

    private Answer batch(FakeNode.Call call) {
        var results = new ArrayList<Map<String, ?>>();
        for (var operation : call.json().objects("operations")) {
            operations.add(operation);
            if (operation.members().containsKey("acquire")) {
                results.add(acquisitions.apply(operation));
            } else {
                results.add(operation.members().containsKey("cancel") ? cancellation : Map.of("released", Map.of()));
            }
        }
        return Answer.json(200, Map.of("results", results));
    }

    private static Map<String, ?> problem(int status, String code) {
        return Map.of("status", status, "problem", Map.of("code", code, "detail", code));
    }

    private static Answer events(Object... events) {
        return Answer.json(200, Map.of("events", List.of(events), "last", "9-0"));
    }

    private List<JsonObject> sent(String kind) {
        return operations.stream()
                .filter(operation -> operation.members().containsKey(kind))
                .map(operation -> operation.object(kind))
                .toList();
    }

    private Map<String, ?> event(String type, String ticket) {
        eventually(() -> !sent("acquire").isEmpty());
        var owner = sent("acquire").get(0).text("owner");
        return Map.of("type", type, "name", "demo", "owner", owner, "ticket", ticket, "token", "1" + ticket);
    }

    private Future<Hold> acquireAsync(LockOptions options) {
        return Waits.async(() -> holdfast.locks().acquire("demo", options));
    }

    private Future<Hold> acquireAsync() {
        return acquireAsync(LockOptions.waiting(Duration.ofMinutes(5)));
    }

    /** Returns once the client has processed the page. */
    private void publish(Answer page) {
        eventually(() -> node.calls("/events").size() >= 2);
        int polls = node.calls("/events").size();
        feed.add(page);
        eventually(() -> node.calls("/events").size() > polls);
    }

    @Test
    void contendedLockIsPolledAndTheWaitContinuesOnTheFeed() throws Exception {
        acquisitions = operation -> {
            publish(events(event("lock.granted", "7")));
            return WAITING;
        };
        for (int cycle = 0; cycle < 2; cycle++) {
            operations.clear();
            acquireAsync().get().close();
        }
        var polls = node.calls("/locks/batch").stream().map(call -> call.json().text("poll"));
        assertEquals(List.of("", "", "250ms", ""), polls.toList());
    }

    @Test
    void grantIsTakenFromTheFeedEvenIfItPrecedesTheResponse() throws Exception {
        acquisitions = operation -> {
            publish(events(event("lock.granted", "6"), event("lock.granted", "7")));
            return WAITING;
        };

        assertEquals(17, acquireAsync().get().token());
        assertFalse(sent("acquire").get(0).members().containsKey("claim"));
    }

    @Test
    void lossThatArrivesWithTheGrantIsReported() throws Exception {
        acquisitions = operation -> {
            publish(events(event("lock.granted", "7"), event("lock.lost", "7")));
            return WAITING;
        };

        assertFalse(acquireAsync().get().isHeld());
    }

    @Test
    void leaseIsReadFromTheTicket() throws Exception {
        var granted = new AtomicBoolean();
        var held = Answer.json(200, Map.of("lock", "demo", "token", "17", "leaseMillis", 1));
        node.on(TICKET, call -> granted.get() ? held : FakeNode.waiting("demo", "7"));
        var waiter = acquireAsync(LockOptions.waiting(Duration.ofMinutes(5)).lease(Duration.ofHours(1)));

        granted.set(true);
        feed.add(events(event("lock.granted", "7")));

        var hold = waiter.get();
        eventually(() -> !hold.isHeld());
    }

    @Test
    void grantInAGapOfTheFeedIsReadFromTheTicket() throws Exception {
        var waiter = acquireAsync();
        publish(events());
        node.on(TICKET, call -> FakeNode.held("demo", 12));

        feed.add(Answer.problem(410, "events-compacted"));

        assertEquals(12, waiter.get().token());
    }

    @Test
    void ticketIsPolledIfTheFeedFails() throws Exception {
        node.on(
                TICKET,
                call -> call.target().endsWith("wait=0ms") ? FakeNode.waiting("demo", "7") : FakeNode.held("demo", 12));
        var waiter = acquireAsync();

        feed.add(Answer.problem(404, "not-found"));

        assertEquals(12, waiter.get().token());
    }

    @Test
    void timeoutWithoutAnEventCancelsTheTicket() throws Exception {
        acquisitions = operation -> operation.text("lock").equals("demo") ? WAITING : HELD;
        holdfast.locks().lock("first").lock(); // opens the session, however long that takes

        assertFalse(Waits.whenAvailable(() -> lock.tryLock(Duration.ofMillis(100), null)));

        eventually(() -> !sent("cancel").isEmpty());
    }

    @Test
    void rejectedReadCancelsTheTicket() {
        node.on(TICKET, call -> Answer.problem(403, "forbidden"));
        var waiter = acquireAsync();

        feed.add(events(event("lock.wait-ended", "7")));

        assertInstanceOf(
                NotAllowedException.class,
                assertThrows(ExecutionException.class, waiter::get).getCause());
        eventually(() -> !sent("cancel").isEmpty());
    }

    @Test
    void grantOfAForgottenTicketIsReleasedAfterAnInterrupt() {
        cancellation = problem(404, "ticket-unknown");
        node.on("GET /api/v1/locks/demo", call -> FakeNode.held("demo", 12));
        var waiter = acquireAsync();
        eventually(() -> !sent("acquire").isEmpty());

        waiter.cancel(true);

        eventually(() -> !sent("release").isEmpty());
        assertEquals("12", sent("release").get(0).text("token"));
        assertEquals(
                sent("acquire").get(0).text("owner"), sent("release").get(0).text("owner"));
    }

    @Test
    void waiterWithAForgottenTicketReleasesItsGrantAndQueuesAgain() throws Exception {
        acquisitions = operation -> sent("release").isEmpty() ? WAITING : HELD;
        node.on(TICKET, call -> Answer.problem(404, "ticket-unknown"));
        node.on("GET /api/v1/locks/demo", call -> FakeNode.held("demo", 12));
        var waiter = acquireAsync();

        feed.add(events(event("lock.wait-ended", "7")));

        assertEquals(3, waiter.get().token());
    }

    /** Runs 40 acquisitions of different locks, and returns how many were forbidden. */
    private int acquireConcurrently() throws InterruptedException {
        var start = new CountDownLatch(1);
        var callers = new ArrayList<Future<Boolean>>();
        for (int number = 0; number < 40; number++) {
            var own = holdfast.locks().lock("lock-" + number);
            callers.add(Waits.async(() -> {
                start.await();
                return own.tryLock();
            }));
        }
        start.countDown();
        int forbidden = 0;
        for (var caller : callers) {
            try {
                assertTrue(caller.get());
            } catch (ExecutionException e) {
                assertInstanceOf(NotAllowedException.class, e.getCause());
                forbidden++;
            }
        }
        return forbidden;
    }

    @Test
    void concurrentCallsShareRequestsAndKeepTheirOwnResults() throws InterruptedException {
        acquisitions = operation -> {
            Waits.sleep(5);
            return operation.text("lock").endsWith("7") ? problem(403, "forbidden") : HELD;
        };

        assertEquals(4, acquireConcurrently());
        assertTrue(node.calls("/locks/batch").size() < 40);
    }

    @Test
    void operationsOfAFailedBatchAreRepeatedUnderTheirKeys() throws InterruptedException {
        var failures = new AtomicInteger();
        acquisitions = operation -> HELD;
        node.on("/locks/batch", call -> {
            Waits.sleep(20);
            var answer = batch(call);
            if (call.json().list("operations").size() == 1) {
                return answer;
            }
            failures.incrementAndGet();
            return Answer.problem(504, "outcome-unknown");
        });

        assertEquals(0, acquireConcurrently());
        assertTrue(failures.get() > 0);
        assertEquals(
                40, operations.stream().map(each -> each.text("key")).distinct().count());
    }

    @Test
    void operationAboveTheRateLimitIsRepeated() throws InterruptedException {
        Set<String> seen = ConcurrentHashMap.newKeySet();
        var limited = new AtomicInteger();
        node.on("/locks/batch", call -> {
            Waits.sleep(20);
            var results = new ArrayList<Map<String, ?>>();
            for (var operation : call.json().objects("operations")) {
                boolean isLimited = seen.add(operation.text("key")) && !results.isEmpty();
                limited.addAndGet(isLimited ? 1 : 0);
                results.add(isLimited ? problem(429, "rate-limit") : HELD);
            }
            return Answer.json(200, Map.of("results", results));
        });

        assertEquals(0, acquireConcurrently());
        assertTrue(limited.get() > 0);
    }
}

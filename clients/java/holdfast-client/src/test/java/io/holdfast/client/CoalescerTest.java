package io.holdfast.client;

import static io.holdfast.client.Waits.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CoalescerTest implements Coalescer.Operation<String, String> {

    private final BackgroundTasks background = new BackgroundTasks();
    private final AtomicLong nanos = new AtomicLong();
    private final Coalescer<String, String> coalescer = new Coalescer<>(this, background, nanos::get);
    private final List<List<String>> requests = new CopyOnWriteArrayList<>();
    private final CountDownLatch firstAnswered = new CountDownLatch(1);
    private final List<Thread> callers = new ArrayList<>();

    @AfterEach
    void stop() {
        firstAnswered.countDown();
        background.close();
    }

    @Override
    public String sendAlone(String item, Wait wait) throws InterruptedException {
        requests.add(List.of(item));
        if (item.equals("first")) {
            firstAnswered.await();
        }
        return item + " on " + Thread.currentThread().getName();
    }

    @Override
    public void sendTogether(List<Coalescer.Call<String, String>> calls) {
        requests.add(calls.stream().map(call -> call.item).toList());
        for (var call : calls) {
            if (call.item.equals("fatal")) {
                throw new IllegalStateException("the request failed");
            } else if (!call.item.equals("refused")) {
                call.complete(call.item + " shared");
            }
        }
    }

    @Override
    public Coalescer.Admission<String> newBatch() {
        var count = new AtomicInteger();
        return item -> count.incrementAndGet() <= 3;
    }

    /** Starts a call on a thread named after its item, and waits until that thread blocks or ends. */
    private Future<String> call(String item) {
        var result = new FutureTask<>(() -> coalescer.call(item, Wait.of(Duration.ZERO)));
        var thread = new Thread(result, item);
        callers.add(thread);
        thread.start();
        eventually(() -> thread.getState().compareTo(Thread.State.WAITING) >= 0);
        return result;
    }

    private List<String> results(List<Future<String>> calls) throws Exception {
        firstAnswered.countDown();
        var results = new ArrayList<String>();
        for (var call : calls) {
            results.add(call.get());
        }
        return results;
    }

    @Test
    void loneCallsAreSentOnTheirOwnThreads() throws Exception {
        assertEquals(List.of("first on first", "a on a"), results(List.of(call("first"), call("a"))));
    }

    @Test
    void callsThatArriveDuringARequestShareTheNextOnesInOrder() throws Exception {
        var results = results(List.of(call("first"), call("a"), call("b"), call("c"), call("d"), call("e")));

        assertEquals(List.of("first on first", "a shared", "b shared", "c shared", "d shared", "e shared"), results);
        assertEquals(List.of(List.of("first"), List.of("a", "b", "c"), List.of("d", "e")), requests);
    }

    @Test
    void incompleteCallIsSentAlone() throws Exception {
        call("first");

        assertEquals(List.of("refused on refused", "a shared"), results(List.of(call("refused"), call("a"))));
    }

    @Test
    void failedRequestFailsOnlyItsIncompleteCalls() throws Exception {
        call("first");
        var complete = call("a");
        var failed = call("fatal");

        assertEquals(List.of("a shared"), results(List.of(complete)));
        assertInstanceOf(
                IllegalStateException.class,
                assertThrows(ExecutionException.class, failed::get).getCause());
        assertEquals("b on b", call("b").get());
    }

    @Test
    void stalledRequestIsOvertaken() throws Exception {
        var stalled = call("first");
        var later = call("a");

        nanos.addAndGet(Coalescer.STALL_NANOS);

        assertEquals("a on a", later.get());
        assertFalse(stalled.isDone());
    }

    @Test
    void interruptedCallIsNotSent() throws Exception {
        call("first");
        var interrupted = call("a");
        var others = List.of(call("b"), call("c"));

        callers.get(1).interrupt();

        assertSame(
                InterruptedException.class,
                assertThrows(ExecutionException.class, interrupted::get)
                        .getCause()
                        .getClass());
        results(others);
        assertEquals(List.of(List.of("first"), List.of("b", "c")), requests);
    }

    @Test
    void queuedCallsEndAfterTheClientIsClosed() throws Exception {
        var calls = List.of(call("first"), call("a"), call("b"));

        background.close();

        assertTrue(results(calls).containsAll(List.of("a on a", "b on b")));
    }
}

package io.holdfast.client;

import static io.holdfast.client.Waits.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.client.FakeNode.Answer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests how locks are granted, rejected, awaited and lost. */
@Timeout(120)
class LocksTest extends FakeNodeFixture {

    /** Leaves a keepalive more than four seconds. Tests that wait this long run concurrently. */
    private static final Duration TTL = Duration.ofSeconds(10);

    /** Must be called before the first acquisition. The result ends that session and waits for the loss of the lock. */
    private Runnable prepareSessionLoss() {
        var gone = new CountDownLatch(1);
        node.on("/sessions/s1/events", call -> {
            Waits.await(gone);
            return Answer.problem(410, "session-gone");
        });
        return () -> {
            gone.countDown();
            eventually(() -> !lock.isHeld());
        };
    }

    private static void sleep(Duration time) {
        Waits.sleep(time.toMillis());
    }

    @Test
    void reentrySendsNoRequest() {
        lock.lock();
        assertTrue(lock.tryLock());
        assertTrue(holdfast.locks().lock("demo").tryLock());
        lock.unlock();
        lock.unlock();
        assertTrue(lock.isHeld());
        assertEquals(0, node.calls("/release").size());
        lock.unlock();
        assertFalse(lock.isHeld());
        assertEquals(1, node.calls("/acquire").size());
        assertEquals(1, node.calls("/release").size());
        assertEquals(1, node.calls("POST /api/v1/sessions").size());
    }

    @Test
    void namesAreNormalizedAndEncoded() {
        var odd = holdfast.locks().lock("orders/4 2%u\u0308");
        odd.lock();
        assertTrue(holdfast.locks().lock("orders/4 2%\u00fc").isHeld());
        assertTrue(node.calls("/acquire").get(0).target().startsWith("/api/v1/locks/orders%2F4%202%25%C3%BC/acquire"));
    }

    @Test
    void rejectionReportsTheHolder() throws InterruptedException {
        assertNull(lock.obstacle());
        var holder = Map.of("owner", "alice", "heldMillis", 240_000);
        node.on("/acquire", call -> Answer.problem(409, "lock-held", "holders", List.of(holder), "waiters", 2));
        assertFalse(lock.tryLock());
        assertEquals("alice for 4 min, 2 waiting", lock.obstacle().toString());
        var refused =
                assertThrows(LockHeldException.class, () -> holdfast.locks().acquire("demo", LockOptions.atOnce()));
        assertEquals("alice", refused.obstacle().owner());
        assertTrue(holdfast.locks()
                .tryAcquire(Set.of("demo"), LockOptions.atOnce())
                .isEmpty());
    }

    @Test
    void waiterKeepsItsTicketThroughFailures() {
        node.on("/acquire", FakeNode.waiting("demo", "7"));
        node.on(
                "/tickets/7",
                FakeNode.waiting("demo", "7"),
                Answer.problem(503, "no-leader"),
                Answer.NONE,
                FakeNode.held("demo", 12));
        lock.lock();
        assertEquals(12, lock.token());
        assertEquals(1, node.calls("/acquire").size());
    }

    @Test
    void maximumWaitDoesNotOverflow() throws InterruptedException {
        node.on("/acquire", FakeNode.waiting("demo", "7"));
        node.on("/tickets/7", FakeNode.held("demo", 12));
        assertTrue(lock.tryLock(Long.MAX_VALUE, TimeUnit.DAYS));
    }

    @Test
    void waiterQueuesAgainAfterAnUnclaimedGrant() throws InterruptedException {
        node.on("/acquire", FakeNode.waiting("db", "7"), FakeNode.waiting("db", "8"));
        node.on("/tickets/7", Answer.problem(409, "grant-unclaimed"));
        node.on("/tickets/8", FakeNode.held("db", 12));
        var permits = holdfast.semaphore("db").tryAcquire(1, Duration.ofMinutes(1));
        assertEquals(12, permits.orElseThrow().token());
    }

    @Test
    void interruptCancelsTheTicket() throws Exception {
        node.on("/acquire", FakeNode.waiting("demo", "7"));
        node.on("GET /api/v1/tickets/7", call -> {
            sleep(TTL);
            return FakeNode.waiting("demo", "7");
        });
        var ended = new AtomicReference<Exception>();
        var waiter = new Thread(() -> {
            try {
                lock.lockInterruptibly();
            } catch (InterruptedException | RuntimeException e) {
                ended.set(e);
            }
        });
        waiter.start();
        eventually(() -> !node.calls("GET /api/v1/tickets/7").isEmpty());
        waiter.interrupt();
        waiter.join();
        assertTrue(ended.get() instanceof InterruptedException, "ended with " + ended.get());
        eventually(() -> node.calls("DELETE /api/v1/tickets/7").size() == 1);
    }

    @Test
    void deadlockIsThrownToTheWaiter() {
        node.on("/acquire", FakeNode.waiting("demo", "7"));
        node.on("/tickets/7", Answer.problem(409, "deadlock"));
        assertThrows(DeadlockException.class, lock::lock);
        assertFalse(lock.isHeld());
    }

    /** The JDK completes asynchronous requests in the common pool, so relying on them could deadlock. */
    @Test
    void lockWorksWhileTheCommonPoolIsBusy() {
        var tasks = new ArrayList<ForkJoinTask<?>>();
        for (int task = 0; task <= ForkJoinPool.getCommonPoolParallelism(); task++) {
            tasks.add(ForkJoinPool.commonPool().submit(() -> {
                lock.lock();
                sleep(Duration.ofMillis(50));
                lock.unlock();
            }));
        }
        tasks.forEach(ForkJoinTask::join);
    }

    @Test
    void unlockByAnotherThreadIsRejected() throws Exception {
        lock.lock();
        var problem = CompletableFuture.supplyAsync(
                        () -> assertThrows(IllegalMonitorStateException.class, lock::unlock))
                .get();
        assertTrue(problem.getMessage().contains("own"), problem.getMessage());
        assertTrue(lock.isHeld());
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void lossIsReportedBeforeTheSessionCanExpire() throws InterruptedException {
        var ttl = Duration.ofSeconds(15); // the last fifth is the time available for the notification
        connect(node.client().sessionTtl(ttl));
        node.on("/keepalive", call -> Answer.problem(503, "no-leader"));
        BlockingQueue<GrantLoss> losses = new LinkedBlockingQueue<>();
        var opened = new AtomicLong();
        node.on("POST /api/v1/sessions", call -> {
            opened.compareAndSet(0, System.nanoTime());
            return null;
        });
        lock.lock();
        lock.onLost(losses::add);
        var loss = losses.poll(ttl.toMillis(), TimeUnit.MILLISECONDS);
        assertTrue(loss != null && System.nanoTime() - opened.get() < ttl.toNanos(), "notified in time: " + loss);
        assertEquals(GrantLoss.Reason.UNCONFIRMED, loss.reason());
        assertEquals(Set.of("demo"), loss.names());
        assertFalse(lock.isHeld());
        assertThrows(GrantLostException.class, lock::unlock);
        assertThrows(IllegalMonitorStateException.class, lock::unlock);
        assertNull(losses.poll(300, TimeUnit.MILLISECONDS), "notified twice");
        lock.lock();
        assertEquals(2, node.calls("POST /api/v1/sessions").size());
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void oneKeepaliveCoversAThousandLocks() throws InterruptedException {
        connect(node.client().sessionTtl(TTL));
        long begin = System.nanoTime();
        var holds = new ArrayList<Hold>();
        for (int number = 0; number < 1_000; number++) {
            holds.add(holdfast.locks().acquire("demo-" + number, LockOptions.atOnce()));
        }
        long before = node.distinctKeys("/keepalive");
        eventually(() -> node.distinctKeys("/keepalive") >= before + 2);
        long sent = node.distinctKeys("/keepalive");
        long intervals = (System.nanoTime() - begin) / TTL.dividedBy(3).toNanos();
        assertTrue(sent <= intervals, sent + " keepalives in " + intervals + " intervals");
        long others = node.calls.stream()
                .filter(call -> !call.target().endsWith("/keepalive"))
                .count();
        assertEquals(holds.size() + 2, others, "the acquisitions, the session and its event feed");
        assertTrue(holds.stream().allMatch(Hold::isHeld));
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void keepalivesHoldTheLockBeyondTheSessionTtl() {
        connect(node.client().sessionTtl(TTL));
        lock.lock();
        sleep(TTL.plusMillis(500));
        assertTrue(lock.isHeld());
        lock.unlock();
    }

    @Test
    void tryLockReportsALossOnceAndThenReacquires() {
        connect(node.client().sessionTtl(TTL));
        lock.lock();
        var loss = new CompletableFuture<GrantLoss>();
        lock.onLost(loss::complete);
        node.on("/sessions/s1/keepalive", call -> Answer.problem(410, "session-gone"));
        assertEquals(GrantLoss.Reason.SESSION_ENDED, loss.join().reason());
        assertFalse(lock.tryLock(), "a loss must not be hidden by a new grant");
        assertTrue(lock.tryLock());
        lock.unlock();
    }

    @Test
    void readerCannotUpgrade() throws InterruptedException {
        var readLock = holdfast.locks().readLock(lock.name());
        readLock.lock();
        assertFalse(lock.tryLock());
        assertFalse(lock.tryLock(Duration.ofHours(1), null));
        assertThrows(IllegalMonitorStateException.class, lock::lock);
        assertTrue(readLock.isHeld());
        readLock.unlock();
    }

    @Test
    void nestedUnlocksReportALossOnce() {
        var loseSession = prepareSessionLoss();
        lock.lock();
        lock.lock();
        loseSession.run();
        assertThrows(GrantLostException.class, lock::unlock);
        lock.unlock();
        assertThrows(IllegalMonitorStateException.class, lock::unlock);
    }

    /** The caller has handled the loss while an outer block is still running. */
    @Test
    void lockCanBeReacquiredAfterANestedLoss() {
        var loseSession = prepareSessionLoss();
        lock.lock();
        lock.lock();
        loseSession.run();
        assertThrows(GrantLostException.class, lock::unlock);
        lock.lock();
        assertEquals(2, node.calls("/acquire").size());
        lock.unlock();
    }

    @Test
    void rejectedReleaseIsReportedAsALoss() {
        lock.lock();
        node.on("/release", Answer.problem(409, "lock-lost"));
        var loss = assertThrows(GrantLostException.class, lock::unlock).loss();
        assertEquals(GrantLoss.Reason.TAKEN, loss.reason());
    }

    @Test
    void lossEventAffectsOnlyTheNamedLock() throws InterruptedException {
        var taken = new CountDownLatch(1);
        var owner = new AtomicReference<String>();
        node.on("/events", call -> {
            if (call.target().contains("since=9-0")) {
                return null;
            }
            Waits.await(taken);
            var event =
                    Map.of("type", "lock.lost", "name", "demo", "token", "2", "cause", "forced", "owner", owner.get());
            return Answer.json(200, Map.of("events", List.of(event), "last", "9-0"));
        });
        BlockingQueue<GrantLoss> losses = new LinkedBlockingQueue<>();
        lock.lock();
        holdfast.locks().lock("other").lock();
        lock.onLost(losses::add);
        owner.set(node.calls("/demo/acquire").get(0).json().text("owner"));
        taken.countDown();
        assertEquals(GrantLoss.Reason.TAKEN, losses.take().reason());
        assertFalse(lock.isHeld());
        assertTrue(holdfast.locks().lock("other").isHeld());
    }

    @Test
    void holdIsLostWhenItsLeaseExpires() throws InterruptedException {
        node.on("/acquire", call -> Answer.json(200, Map.of("lock", "demo", "token", "3", "leaseMillis", 200)));
        BlockingQueue<GrantLoss> losses = new LinkedBlockingQueue<>();
        var hold = holdfast.locks().acquire("demo", LockOptions.atOnce().lease(Duration.ofMillis(200)));
        hold.onLost(losses::add);
        assertEquals(GrantLoss.Reason.LEASE_ENDED, losses.take().reason());
        assertThrows(GrantLostException.class, hold::close);
        hold.close();
    }

    @Test
    void renewUsesTheLastRequestedLease() throws InterruptedException {
        assertTrue(lock.tryLock(Duration.ZERO, Duration.ofSeconds(20)));
        lock.renew();
        assertTrue(lock.tryLock(Duration.ZERO, Duration.ofSeconds(30)), "a reentry may extend the lease");
        lock.renew();
        assertEquals(
                List.of("20000ms", "30000ms", "30000ms"),
                node.calls("/extend").stream()
                        .map(call -> call.json().text("lease"))
                        .toList());
    }

    /** The server would interpret zero as no lease. */
    @Test
    void zeroLeaseIsRejected() {
        assertThrows(IllegalArgumentException.class, () -> lock.lock(Duration.ZERO));
        assertThrows(IllegalArgumentException.class, () -> lock.tryLock(Duration.ZERO, Duration.ofNanos(1)));
        assertEquals(0, node.calls.size());
    }

    @Test
    void renewWithoutALeaseOnlyChecksTheHold() {
        var loseSession = prepareSessionLoss();
        assertThrows(IllegalMonitorStateException.class, lock::renew);
        lock.lock();
        lock.renew();
        assertEquals(0, node.calls("/extend").size());
        loseSession.run();
        assertThrows(GrantLostException.class, lock::renew);
    }

    @Test
    void rejectedReentryIsReportedAsALoss() throws InterruptedException {
        lock.lock(Duration.ofSeconds(20));
        node.on("/extend", Answer.problem(409, "lock-lost"));
        assertFalse(lock.tryLock(Duration.ZERO, Duration.ofSeconds(20)));
        assertTrue(lock.tryLock());
    }

    @Test
    void acquisitionWithAnUnknownOutcomeIsUndone() throws InterruptedException {
        connect(node.client().requestLimit(Duration.ofSeconds(2)));
        holdfast.locks().lock("first").lock(); // opens the session, however long that takes
        var silent = new AtomicBoolean(true);
        node.on("/acquire", call -> silent.get() ? Answer.problem(504, "outcome-unknown") : null);
        assertThrows(OutcomeUnknownException.class, lock::tryLock);
        silent.set(false);
        eventually(() -> !node.calls("/demo/release").isEmpty());
        assertEquals(true, node.calls("/demo/release").get(0).json().members().get("all"));
    }

    @Test
    void closeReleasesTheLocksOfTheClosingThread() {
        lock.lock();
        holdfast.close();
        assertEquals(1, node.distinctKeys("DELETE /api/v1/sessions/s1"));
        assertFalse(lock.isHeld());
        assertThrows(
                IllegalStateException.class,
                () -> holdfast.locks().lock("other").lock());
    }
}

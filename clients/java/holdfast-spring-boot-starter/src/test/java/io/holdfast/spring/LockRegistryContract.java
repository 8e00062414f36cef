package io.holdfast.spring;

import static io.holdfast.client.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Holdfast;
import io.holdfast.client.ServerCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.integration.support.locks.DistributedLock;

/** The behavior of Spring Integration's JDBC and Redis registries, tested with two clients of a real node. */
abstract class LockRegistryContract {

    private static final Duration SHORT = Duration.ofSeconds(1);
    private static final Duration LONG = Duration.ofSeconds(30);

    private final String key = "contract/" + UUID.randomUUID();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private HoldfastLockRegistry here;
    private HoldfastLockRegistry there;
    private DistributedLock lock;

    abstract ServerCluster server();

    /** The clients of two processes. */
    abstract List<Holdfast> processes();

    @BeforeEach
    void open() {
        here = new HoldfastLockRegistry(processes().get(0));
        there = new HoldfastLockRegistry(processes().get(1));
        lock = here.obtain(key);
    }

    @AfterEach
    void end() {
        threads.shutdownNow();
    }

    /** A way to acquire a lock. */
    private interface Way {
        void acquire(DistributedLock lock) throws Exception;
    }

    private static List<Way> ways() {
        return List.of(
                Lock::lock,
                Lock::lockInterruptibly,
                one -> assertThat(one.tryLock()).isTrue(),
                one -> assertThat(one.tryLock(30, TimeUnit.SECONDS)).isTrue(),
                one -> one.lock(LONG),
                one -> assertThat(one.tryLock(LONG, LONG)).isTrue());
    }

    private boolean isTakenBy(HoldfastLockRegistry registry) throws Exception {
        return threads.submit(() -> {
                    boolean taken = registry.obtain(key).tryLock();
                    if (taken) {
                        registry.obtain(key).unlock();
                    }
                    return taken;
                })
                .get();
    }

    @Test
    void lockCanBeAcquiredRepeatedlyByEveryMethod() throws Exception {
        for (var way : ways()) {
            way.acquire(lock);
            assertThat(isTakenBy(here)).isFalse();
            assertThat(isTakenBy(there)).isFalse();
            lock.unlock();
            assertThat(isTakenBy(there)).isTrue();
        }
    }

    @Test
    void lockIsReentrantByEveryMethod() throws Exception {
        lock.lock();
        for (var way : ways()) {
            var again = here.obtain(key);
            way.acquire(again);
            again.unlock();
            assertThat(isTakenBy(there)).isFalse();
        }
        lock.unlock();
        assertThat(isTakenBy(there)).isTrue();
    }

    @Test
    void locksAreEqualOnlyForTheSameKey() {
        var other = here.obtain(key + "-2");
        assertThat(here.obtain(key)).isEqualTo(lock).hasSameHashCodeAs(lock);
        assertThat(other).isNotEqualTo(lock);
        assertThat(there.obtain(key)).isNotEqualTo(lock);
        lock.lock();
        other.lock();
        other.unlock();
        lock.unlock();
    }

    @Test
    void secondThreadCanNeitherAcquireNorUnlock() throws Exception {
        lock.lock();
        threads.submit(() -> {
                    assertThat(here.obtain(key).tryLock(200, TimeUnit.MILLISECONDS))
                            .isFalse();
                    assertThatThrownBy(here.obtain(key)::unlock)
                            .isInstanceOf(IllegalMonitorStateException.class)
                            .hasMessageContaining("own");
                    return null;
                })
                .get();
        lock.unlock();
    }

    @Test
    void unlockGrantsTheLockToTheWaiter() throws Exception {
        for (var registry : List.of(here, there)) {
            var steps = new ArrayList<String>();
            lock.lock();
            var waiter = threads.submit(() -> {
                registry.obtain(key).lockInterruptibly();
                steps.add("second");
                registry.obtain(key).unlock();
                return null;
            });
            server().awaitWaiters(key, 1);
            steps.add("first");
            lock.unlock();
            waiter.get(10, TimeUnit.SECONDS);
            assertThat(steps).containsExactly("first", "second");
        }
    }

    @Test
    void unlockWakesExactlyOneWaiter() throws Exception {
        lock.lock();
        var got = new AtomicInteger();
        var finish = new CountDownLatch(1);
        var waiters = new ArrayList<Future<?>>();
        for (var registry : List.of(here, there)) {
            waiters.add(threads.submit(() -> {
                assertThat(registry.obtain(key).tryLock(1, TimeUnit.MINUTES)).isTrue();
                got.incrementAndGet();
                finish.await();
                registry.obtain(key).unlock();
                return null;
            }));
        }
        server().awaitWaiters(key, 2);
        lock.unlock();
        eventually(() -> got.get() > 0);
        server().awaitWaiters(key, 1);
        assertThat(got).hasValue(1);
        finish.countDown();
        for (var waiter : waiters) {
            waiter.get();
        }
    }

    @Test
    void lockIsMutuallyExclusive() throws Exception {
        var inside = new AtomicInteger();
        var rounds = new AtomicInteger();
        var tasks = new ArrayList<Callable<Void>>();
        for (int number = 0; number < 10; number++) {
            tasks.add(() -> round(here, inside, rounds));
            tasks.add(() -> round(there, inside, rounds));
        }
        for (var task : threads.invokeAll(tasks)) {
            task.get();
        }
        assertThat(rounds).hasValue(20);
    }

    private Void round(HoldfastLockRegistry registry, AtomicInteger inside, AtomicInteger rounds) {
        var mine = registry.obtain(key);
        mine.lock();
        assertThat(inside.incrementAndGet()).isEqualTo(1);
        rounds.incrementAndGet();
        inside.decrementAndGet();
        mine.unlock();
        return null;
    }

    @Test
    void manyKeysCanBeLockedConcurrently() throws Exception {
        var tasks = new ArrayList<Callable<Void>>();
        for (int number = 0; number < 50; number++) {
            var each = here.obtain(key + "/" + number);
            tasks.add(() -> {
                each.lock();
                each.unlock();
                return null;
            });
        }
        for (var task : threads.invokeAll(tasks)) {
            task.get();
        }
        here.expireUnusedOlderThan(0);
        lock.lock();
        here.expireUnusedOlderThan(0);
        lock.unlock();
    }

    @Test
    void expiredLockIsAvailableToOthers() throws Exception {
        long begin = System.nanoTime();
        lock.lock(SHORT);
        there.obtain(key).lock();
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(SHORT.minusMillis(50));
        assertThat(lock.tryLock()).as("it has another owner").isFalse();
        there.obtain(key).unlock();
        assertThat(lock.tryLock()).isTrue();
        lock.unlock();
    }

    @Test
    void unlockOfAnExpiredLockThrows() throws Exception {
        lock.lock(SHORT);
        Thread.sleep(SHORT.toMillis() + 50);
        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);

        lock.lock(SHORT);
        there.obtain(key).lock();
        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
        assertThat(isTakenBy(here)).as("the new holder keeps the lock").isFalse();
        there.obtain(key).unlock();
    }

    @Test
    void expiredLockCanBeReacquiredByItsThread() throws Exception {
        assertThat(lock.tryLock(Duration.ZERO, SHORT)).isTrue();
        Thread.sleep(SHORT.toMillis() + 50);
        assertThat(here.obtain(key).tryLock()).isTrue();
        assertThat(isTakenBy(there)).isFalse();
        lock.unlock();
    }

    @Test
    void renewedLockDoesNotExpire() throws Exception {
        assertThatThrownBy(() -> here.renewLock(key)).isInstanceOf(IllegalMonitorStateException.class);
        var lease = Duration.ofSeconds(4);
        var renewedOnce = key + "/once";
        here.obtain(renewedOnce).lock(lease);
        here.renewLock(renewedOnce, LONG);
        lock.lock(lease);
        long end = System.nanoTime() + lease.plusMillis(250).toNanos();
        while (System.nanoTime() - end < 0) {
            Thread.sleep(100);
            here.renewLock(key);
        }
        assertThat(isTakenBy(there)).isFalse();
        lock.unlock();
        assertThat(there.obtain(renewedOnce).tryLock()).isFalse();
        here.obtain(renewedOnce).unlock();
    }

    @Test
    void interruptedThreadCanUnlock() throws Exception {
        lock.lock();
        Thread.currentThread().interrupt();
        lock.unlock();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(isTakenBy(there)).isTrue();
    }
}

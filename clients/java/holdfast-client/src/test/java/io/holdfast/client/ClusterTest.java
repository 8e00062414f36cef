package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the client against three real nodes. The last test kills the leader. */
@Isolated("the nodes use enough CPU to make other tests time out")
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class ClusterTest
        implements ApiContract,
                CacheSharingContract,
                CacheViewContract,
                EmptyFilterContract,
                IntermediaryContract,
                LockWaitContract,
                TopicContract {

    private static final int THREADS = 10;

    private static ServerCluster servers;
    private static Holdfast holdfast;
    private static ExecutorService threads;

    @BeforeAll
    static void start() throws IOException {
        servers = new ServerCluster();
        holdfast = servers.client().build();
        threads = Executors.newCachedThreadPool();
    }

    @AfterAll
    static void stop() {
        if (servers != null) {
            threads.shutdownNow();
            holdfast.close();
            servers.close();
        }
    }

    @Override
    public ServerCluster servers() {
        return servers;
    }

    @Nested
    @Order(1)
    @Execution(ExecutionMode.SAME_THREAD)
    class CopyFaults extends CopyFaultContract {

        @Override
        ServerCluster servers() {
            return servers;
        }
    }

    @Test
    void lockAdmitsOneThreadAtATime() throws Exception {
        var inside = new AtomicInteger();
        var lastToken = new AtomicLong();
        var tasks = new ArrayList<Future<?>>();
        for (int thread = 0; thread < THREADS; thread++) {
            tasks.add(threads.submit(() -> {
                var lock = holdfast.locks().lock("one/at a time");
                for (int round = 0; round < 5; round++) {
                    lock.lock();
                    assertEquals(1, inside.incrementAndGet());
                    assertTrue(lock.token() > lastToken.getAndSet(lock.token()));
                    inside.decrementAndGet();
                    lock.unlock();
                }
            }));
        }
        for (var task : tasks) {
            task.get();
        }
    }

    @Test
    void deadlockIsDetectedAcrossClients() throws Exception {
        try (var other = servers.client().build()) {
            var both = new CountDownLatch(2);
            var first = threads.submit(() -> lockBoth(holdfast, "a", "b", both));
            var second = threads.submit(() -> lockBoth(other, "b", "a", both));
            assertEquals(1, first.get() + second.get(), "deadlocks reported");
        }
    }

    /** Returns 1 if the second lock ended in a deadlock, and 0 otherwise. */
    private static int lockBoth(Holdfast holdfast, String first, String second, CountDownLatch both) throws Exception {
        var outer = holdfast.locks().lock(first);
        var inner = holdfast.locks().lock(second);
        outer.lock();
        try {
            both.countDown();
            both.await();
            inner.lock();
            inner.unlock();
            return 0;
        } catch (DeadlockException e) {
            assertEquals(2, e.cycle().size());
            return 1;
        } finally {
            outer.unlock();
        }
    }

    @Test
    void forceReleaseNotifiesTheHolder() throws Exception {
        var losses = new LinkedBlockingQueue<GrantLoss>();
        try (var other = holdfast.locks().acquire("kept", LockOptions.atOnce())) {
            var hold = holdfast.locks().acquire("taken", LockOptions.atOnce());
            hold.onLost(losses::add);
            servers.requests()
                    .send(Request.post(Request.path("locks", "taken", "force-release"), Map.of("reason", "test")));
            assertEquals(GrantLoss.Reason.TAKEN, losses.take().reason());
            assertThrows(GrantLostException.class, hold::close);
            assertTrue(other.isHeld());
        }
    }

    @Test
    void writeLockCanBeDowngraded() throws Exception {
        var lock = holdfast.locks().readWriteLock("shared");
        lock.writeLock().lock();
        lock.readLock().lock();
        assertFalse(canRead());
        lock.writeLock().unlock();
        assertTrue(canRead());
        lock.readLock().unlock();
        assertTrue(holdfast.locks().lock("shared").tryLock());
        holdfast.locks().lock("shared").unlock();
    }

    private static boolean canRead() throws Exception {
        return threads.submit(() -> {
                    var reader = holdfast.locks().readWriteLock("shared").readLock();
                    boolean got = reader.tryLock();
                    if (got) {
                        reader.unlock();
                    }
                    return got;
                })
                .get();
    }

    @Test
    void semaphoreAndElectionExcludeOtherOwners() throws Exception {
        var semaphore = holdfast.semaphore("db");
        semaphore.define(2);
        var election = holdfast.election("scheduler");
        try (var permits = semaphore.acquire(2);
                var leadership = election.campaign("here")) {
            assertTrue(permits.isHeld());
            assertTrue(Waits.whenAvailable(() -> semaphore.tryAcquire(1, Duration.ofMillis(50)))
                    .isEmpty());
            assertTrue(election.tryCampaign("there", Duration.ZERO).isEmpty());
            assertEquals("here", election.leader().orElseThrow().value());
            assertEquals(leadership.term(), election.leader().orElseThrow().term());
        }
        assertTrue(election.leader().isEmpty());
        semaphore.tryAcquire(1, Duration.ZERO).orElseThrow().close();
    }

    @Test
    @Order(AFTER_REBALANCING)
    void concurrentMissesLoadOnce() throws Exception {
        var cache = holdfast.cache("loaded");
        cache.createIfMissing(Map.of("ttl", "1m"));
        var loads = new AtomicInteger();
        var readers = new ArrayList<Future<Content>>();
        for (int reader = 0; reader < THREADS; reader++) {
            readers.add(threads.submit(() -> cache.get("key", EntryOptions.defaults(), () -> {
                loads.incrementAndGet();
                return Content.text("value");
            })));
        }
        for (var reader : readers) {
            assertEquals("value", reader.get().text());
        }
        assertEquals(1, loads.get());
        cache.get("evicted", EntryOptions.defaults(), () -> {
            cache.delete("evicted");
            return Content.text("old");
        });
        assertTrue(cache.get("evicted").isEmpty());
    }

    /** Starts a program in a new JVM, with the nodes' addresses as its last arguments. */
    private static Process start(Class<?> program, String... arguments) throws IOException {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                program.getName()));
        command.addAll(List.of(arguments));
        command.addAll(List.of(servers.addresses()));
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static void resume(Process process) throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
    }

    /** Four threads in two processes each hold one lock of a ring and request the next. */
    @Test
    void deadlockIsDetectedAcrossProcesses() throws Exception {
        var processes = List.of(start(RingMember.class, "4", "0", "2"), start(RingMember.class, "4", "2", "2"));
        try {
            for (var process : processes) {
                assertEquals("held", process.inputReader().readLine());
            }
            for (var process : processes) {
                resume(process);
            }
            var ends = new ArrayList<String>();
            for (var process : processes) {
                process.inputReader().lines().forEach(ends::add);
            }
            assertEquals(
                    List.of("acquired", "acquired", "acquired", "deadlock of 4"),
                    ends.stream().sorted().toList());
        } finally {
            processes.forEach(Process::destroyForcibly);
        }
    }

    @Test
    void pausedProcessDetectsTheLossOfItsLock() throws Exception {
        holdfast.queue("written").createIfMissing(Map.of());
        var process = start(PausedHolder.class);
        try (var output = process.inputReader()) {
            long token = Long.parseLong(output.readLine().replace("token ", ""));
            Signals.send(process, "STOP");
            try (var hold = holdfast.locks().acquire("paused", LockOptions.waiting(Duration.ofMinutes(1)))) {
                assertTrue(hold.token() > token);
                Signals.send(process, "CONT");
                resume(process);
                assertEquals(
                        List.of("held false", "refused guard-failed", "lost"),
                        output.lines().toList());
                assertTrue(hold.isHeld());
            }
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void documentedExamplesRun() throws Exception {
        var seen = new ArrayList<>();
        holdfast.queue("transfers").createIfMissing(Map.of());
        Examples.lock(holdfast, (entry, token) -> seen.add(entry), "entry", System.out);
        Examples.acquire(holdfast, Thread.currentThread());
        Examples.queue(holdfast, (body, fence) -> seen.add(body));
        assertEquals(
                Map.of("name", "Alice"),
                Examples.cache(holdfast, name -> Map.of("name", "Alice")).json());
        assertEquals(List.of("entry", Map.of("to", "alice")), seen);
        assertEquals(1, holdfast.queue("transfers").receive(10, Duration.ZERO).size());
        assertEquals(1, Examples.cacheBatch(holdfast.cache("users")));
        assertTrue(Examples.localCopies(holdfast).isEmpty());
        assertEquals(
                2, Examples.sendBatch(holdfast.queue("jobs"), List.of("a", "b")).size());
        var reported = new CountDownLatch(2);
        Examples.semaphore(holdfast, reported::countDown);
        try (var client = servers.client().build()) {
            Examples.elect(client, term -> reported.countDown(), System.out);
            Examples.group(client, System.out);
            reported.await();
        }
        Examples.connect().close();
    }

    /** Runs the recipes concurrently, because they mostly sleep. */
    @Test
    void recipesWaitForTheLockAndStopWhenItIsLost() throws Exception {
        var runs = new ArrayList<Future<?>>();
        for (var recipe : Recipe.runnable()) {
            runs.add(threads.submit(() -> {
                waitsForItsLock(recipe, "waits/" + recipe);
                return null;
            }));
            runs.add(threads.submit(() -> {
                stopsWithItsSession(recipe, "stops/" + recipe);
                return null;
            }));
        }
        for (var run : runs) {
            run.get();
        }
    }

    private static void waitsForItsLock(Recipe recipe, String lock) throws Exception {
        var hold = holdfast.locks().acquire(lock, LockOptions.atOnce());
        try (var run = recipe.start(lock, 1, servers.addresses())) {
            run.await(() -> status(lock).number("waiterCount", 0) == 1);
            assertEquals("", run.text());
            hold.close();
            assertEquals(0, run.end(), run.text());
            assertTrue(run.text().matches("step 1 under token \\d+\n"), run.text());
            assertTrue(Long.parseLong(run.text().replaceAll(".* |\n", "")) > hold.token());
            assertEquals("FREE", status(lock).text("state"));
        }
    }

    private static void stopsWithItsSession(Recipe recipe, String lock) throws Exception {
        try (var run = recipe.start(lock, 100, servers.addresses())) {
            run.await(() -> run.text().startsWith("step 1 "));
            var holder = JsonObject.of(status(lock).list("holders").get(0));
            servers.requests().send(Request.delete(Request.path("sessions", holder.text("session"))));
            assertTrue(run.end() != 0);
            assertTrue(run.text().contains("the lock may be lost: stop"), run.text());
            assertFalse(run.text().contains("step 15 "), run.text());
        }
    }

    private static JsonObject status(String lock) {
        return servers.requests().send(Request.get(Request.path("locks", lock))).json();
    }

    /** Nested classes run after the methods. */
    @Nested
    @Order(2)
    @Execution(ExecutionMode.SAME_THREAD)
    class LeaderFaults {

        /** No lock is lost, the tokens stay the same, and every waiter is served. No message is lost either. */
        @Test
        void locksAndWaitsSurviveTheLeadersDeathWithDefaultSettings() throws Exception {
            try (var client = Holdfast.connect(servers.addresses())) {
                freezeAndKillLeadersUnderLoad(client);
                assertEquals(0, client.statistics().sessionsLost());
            }
        }
    }

    private static void freezeAndKillLeadersUnderLoad(Holdfast client) throws Exception {
        var held = new CountDownLatch(THREADS);
        var killed = new CountDownLatch(1);
        var holders = new ArrayList<Future<Long>>();
        for (int number = 0; number < THREADS; number++) {
            var lock = client.locks().lock("outlives-" + number);
            holders.add(threads.submit(() -> {
                lock.lock();
                long token = lock.token();
                held.countDown();
                killed.await();
                assertTrue(lock.isHeld());
                assertEquals(token, lock.token());
                lock.unlock();
                return token;
            }));
        }
        held.await();
        var waiters = new ArrayList<Future<Long>>();
        for (int number = 0; number < THREADS; number++) {
            var lock = client.locks().lock("outlives-" + number);
            waiters.add(threads.submit(() -> {
                lock.lock();
                long token = lock.token();
                lock.unlock();
                return token;
            }));
        }
        for (int number = 0; number < THREADS; number++) {
            servers.awaitWaiters("outlives-" + number, 1);
        }
        var config = CuratorExamples.create(client);
        var settings = new AtomicReference<Map<String, CacheEntry>>(Map.of());
        CuratorExamples.configuration(config, settings);
        Waits.eventually(() -> !settings.get().isEmpty());
        var load = new LockLoad(client);
        load.awaitProgress();
        var frozen = servers.process(servers.leader());
        Signals.send(frozen, "STOP");
        load.awaitProgress();
        Signals.send(frozen, "CONT");
        load.awaitProgress();
        var traffic = new QueueTraffic(client.queue("outlives"));
        servers.process(servers.leader()).destroyForcibly().onExit().join();
        killed.countDown();
        traffic.finish();
        load.awaitProgress();
        load.stop();
        config.delete("{billing}/currency");
        Waits.eventually(() -> settings.get().isEmpty());
        for (int number = 0; number < THREADS; number++) {
            assertTrue(waiters.get(number).get() > holders.get(number).get());
        }
    }
}

package io.holdfast.client;

import static io.holdfast.client.Waits.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests waits on the session's feed against real nodes, which it shares with {@link ClusterTest}. */
interface LockWaitContract {

    ServerCluster servers();

    private JsonObject read(String... path) {
        return servers().requests().send(Request.get(Request.path(path))).json();
    }

    @Test
    default void threeHundredWaitersShareAFewConnectionsAndAreServedInOrder() throws Exception {
        try (var proxy = new TcpRelay(servers().addresses()[servers().leader()]);
                var holdfast = servers().client().nodes(proxy.address()).build()) {
            var lock = holdfast.locks().lock("crowded");
            lock.lock();
            var served = new CopyOnWriteArrayList<Integer>();
            var waiters = new ArrayList<Future<?>>();
            for (int number = 0; number < 300; number++) {
                int own = number;
                waiters.add(Waits.async(() -> {
                    lock.lock();
                    served.add(own);
                    lock.unlock();
                    return null;
                }));
                if (number < 10 || number % 10 == 9) {
                    servers().awaitWaiters("crowded", number + 1);
                }
            }

            assertTrue(proxy.connections() <= 30, proxy.connections() + " connections");
            lock.unlock();
            for (var waiter : waiters) {
                waiter.get();
            }
            assertEquals(IntStream.range(0, 10).boxed().toList(), served.subList(0, 10));
            assertEquals(300, served.size());
        }
    }

    @Test
    default void waitersForPermitsAndLeadershipShareAFewConnections() throws Exception {
        try (var proxy = new TcpRelay(servers().addresses()[servers().leader()]);
                var holdfast = servers().client().nodes(proxy.address()).build()) {
            var semaphore = holdfast.semaphore("crowded");
            var election = holdfast.election("crowded");
            semaphore.define(1);
            var held = List.of(semaphore.acquire(1), election.campaign(""));
            var waiters = new ArrayList<Future<?>>();
            for (int number = 1; number <= 20; number++) {
                int count = number;
                waiters.add(Waits.async(() -> close(semaphore.acquire(1))));
                waiters.add(Waits.async(() -> close(election.campaign(""))));
                eventually(() -> read("semaphores", "crowded").list("waiters").size() == count);
            }

            assertTrue(proxy.connections() <= 20, proxy.connections() + " connections");
            held.forEach(Grant::close);
            for (var waiter : waiters) {
                waiter.get();
            }
        }
    }

    private static Void close(Grant grant) {
        grant.close();
        return null;
    }

    @Test
    default void abandonedWaitsLeaveTheLockFree() throws Exception {
        try (var holdfast = servers().client().build()) {
            var hold = holdfast.locks().acquire("abandoned", LockOptions.atOnce());
            var lock = holdfast.locks().lock("abandoned");
            assertFalse(Waits.whenAvailable(() -> lock.tryLock(Duration.ofMillis(50), null)));
            var waiters = new ArrayList<Future<?>>();
            for (int number = 0; number < 20; number++) {
                waiters.add(Waits.async(() -> {
                    lock.lockInterruptibly();
                    lock.unlock();
                    return null;
                }));
            }
            servers().awaitWaiters("abandoned", waiters.size());

            var released = Waits.async(() -> close(hold));
            waiters.forEach(waiter -> waiter.cancel(true));
            released.get();

            eventually(() -> read("locks", "abandoned").text("state").equals("FREE"));
        }
    }
}

package io.holdfast.client;

import static io.holdfast.client.ProxiedClient.BODY;
import static io.holdfast.client.ProxiedClient.CACHE;
import static io.holdfast.client.ProxiedClient.HOUR;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;

/** A test for each public method that sends requests. {@link PublicOperationsTest} checks that none is missing. */
final class PublicOperations {

    private static final EntryOptions OPTIONS = EntryOptions.defaults();
    private static final LockOptions LEASED = LockOptions.atOnce().lease(Duration.ofMinutes(10));

    /** Receives a fixture. */
    interface Action<T> {
        void run(T subject) throws Exception;
    }

    /** The tests by the signature of their method. */
    final Map<String, Action<ProxiedClient>> tests = new TreeMap<>();

    PublicOperations() {
        tests.put(
                "Holdfast.status()",
                c -> c.call(
                        () -> c.repeating(
                                () -> assertFalse(c.holdfast.status().node().isEmpty())),
                        () -> {}));
        tests.put("Holdfast.request(ApiRequest)", c -> {
            var creation = new ApiRequest("PUT", Request.path("queues", c.name))
                    .body(Content.jsonText("{}").bytes(), Content.JSON);
            c.call(
                    () -> assertEquals(2, c.holdfast.request(creation).status() / 100),
                    () -> assertEquals(c.name, c.read("queues", "").text("queue")));
        });
        closes("Holdfast.close()", Holdfast::close);
        closes("Holdfast.close(Duration)", holdfast -> holdfast.close(Duration.ZERO));
        locks();
        semaphores();
        elections();
        groups();
        queues();
        settlements();
        TopicOperations.addTo(tests);
        PrefetchOperations.addTo(tests);
        QueueManagementOperations.addTo(tests);
        cacheReads();
        cacheWrites();
        definitions();
    }

    private void closes(String method, Action<Holdfast> close) {
        tests.put(method, c -> {
            c.lock.lock();
            c.attempts(() -> close.run(c.holdfast), () -> holders(c).isEmpty());
        });
    }

    private void locks() {
        acquires("HoldfastLock.lock()", c -> c.lock.lock());
        acquires("HoldfastLock.lock(Duration)", c -> c.lock.lock(HOUR));
        acquires("HoldfastLock.lockInterruptibly()", c -> c.lock.lockInterruptibly());
        acquires("HoldfastLock.lockWithin(Duration)", c -> c.lock.lockWithin(HOUR));
        acquires("HoldfastLock.tryLock()", c -> assertTrue(c.lock.tryLock()));
        acquires("HoldfastLock.tryLock(long, TimeUnit)", c -> assertTrue(c.lock.tryLock(1, TimeUnit.HOURS)));
        acquires("HoldfastLock.tryLock(Duration, Duration)", c -> assertTrue(c.lock.tryLock(HOUR, HOUR)));
        acquires("Locks.acquire(String, LockOptions)", PublicOperations::hold);
        acquires(
                "Locks.acquire(Collection, LockOptions)",
                c -> c.holdfast.locks().acquire(List.of(c.name, c.name + "2"), LEASED));
        acquires(
                "Locks.tryAcquire(Collection, LockOptions)",
                c -> assertTrue(
                        c.holdfast.locks().tryAcquire(List.of(c.name), LEASED).isPresent()));
        tests.put("HoldfastLock.unlock()", c -> {
            c.lock.lock();
            c.completes(c.lock::unlock, () -> holders(c).isEmpty());
        });
        tests.put("HoldfastLock.extend(Duration)", c -> {
            c.lock.lock(Duration.ofMinutes(10));
            c.call(() -> c.lock.extend(HOUR), () -> assertExtended(c));
        });
        tests.put("HoldfastLock.renew()", c -> {
            c.lock.lock(HOUR);
            c.call(c.lock::renew, () -> assertExtended(c));
        });
        changesHold("Hold.extend(Duration)", hold -> hold.extend(HOUR), PublicOperations::assertExtended);
        changesHold(
                "Hold.extend(Duration, Duration)",
                hold -> hold.extend(HOUR, Duration.ofSeconds(1)),
                PublicOperations::assertExtended);
        changesHold(
                "Hold.convert(LockMode, Duration)",
                hold -> assertTrue(hold.convert(LockMode.S, HOUR)),
                c -> assertEquals("S", holders(c).get(0).text("mode")));
        tests.put(
                "Hold.close()",
                c -> c.completes(hold(c)::close, () -> holders(c).isEmpty()));
    }

    private void acquires(String method, Action<ProxiedClient> acquire) {
        tests.put(method, c -> {
            c.holdfast.locks().lock(c.name + "/opens-the-session").lock();
            c.call(() -> acquire.run(c), () -> assertEquals(1, holders(c).size()));
        });
    }

    private void changesHold(String method, Action<Hold> change, Action<ProxiedClient> check) {
        tests.put(method, c -> {
            var hold = hold(c);
            c.call(() -> change.run(hold), () -> check.run(c));
        });
    }

    private static Hold hold(ProxiedClient c) throws InterruptedException {
        return c.holdfast.locks().acquire(c.name, LEASED);
    }

    private static List<JsonObject> holders(ProxiedClient c) {
        return c.read("locks", "").objects("holders");
    }

    private static void assertExtended(ProxiedClient c) {
        var holder = holders(c).get(0);
        assertTrue(holder.number("leaseRemainingMillis", 0) > HOUR.toMillis() / 2, holder.toString());
    }

    private void semaphores() {
        takesPermits("SharedSemaphore.acquire(int)", semaphore -> semaphore.acquire(2));
        takesPermits(
                "SharedSemaphore.tryAcquire(int, Duration)",
                semaphore -> assertTrue(semaphore.tryAcquire(2, HOUR).isPresent()));
        tests.put("SharedSemaphore.define(int)", c -> c.call(() -> semaphore(c), () -> assertEquals(5, available(c))));
        tests.put("Permits.close()", c -> c.completes(semaphore(c).acquire(2)::close, () -> available(c) == 5));
    }

    private void takesPermits(String method, Action<SharedSemaphore> acquire) {
        tests.put(method, c -> {
            var semaphore = semaphore(c);
            c.call(() -> acquire.run(semaphore), () -> assertEquals(3, available(c)));
        });
    }

    private static SharedSemaphore semaphore(ProxiedClient c) {
        var semaphore = c.holdfast.semaphore(c.name);
        semaphore.define(5);
        return semaphore;
    }

    private static long available(ProxiedClient c) {
        return c.read("semaphores", "").number("available", -1);
    }

    private void elections() {
        tests.put(
                "Election.campaign(String)",
                c -> c.call(() -> election(c).campaign("a"), () -> assertEquals("a", leader(c))));
        tests.put(
                "Election.tryCampaign(String, Duration)",
                c -> c.call(
                        () -> assertTrue(election(c).tryCampaign("a", HOUR).isPresent()),
                        () -> assertEquals("a", leader(c))));
        tests.put("Election.participate(String, LeadershipListener)", c -> {
            var terms = new CopyOnWriteArrayList<Leadership>();
            c.completes(
                    () -> election(c).participate("a", terms::add),
                    () -> !terms.isEmpty() && leader(c).equals("a"));
        });
        tests.put("Election.leader()", c -> {
            c.direct.election(c.name).campaign("a");
            c.returns("a", () -> election(c).leader().orElseThrow().value());
        });
        tests.put("Election.watch(Consumer)", c -> {
            c.direct.election(c.name).campaign("a");
            var seen = new CopyOnWriteArrayList<Optional<Election.Leader>>();
            c.completes(() -> election(c).watch(seen::add), () -> !seen.isEmpty());
            assertEquals("a", seen.get(0).orElseThrow().value());
        });
        tests.put("Leadership.proclaim(String)", c -> {
            var leadership = election(c).campaign("a");
            c.call(() -> leadership.proclaim("b"), () -> assertEquals("b", leader(c)));
        });
        tests.put(
                "Leadership.close()",
                c -> c.completes(
                        election(c).campaign("a")::close, () -> leader(c).isEmpty()));
        tests.put("Candidacy.close()", c -> {
            var candidacy = election(c).participate("a", leadership -> {});
            Waits.eventually(candidacy::isLeader);
            c.completes(candidacy::close, () -> leader(c).isEmpty());
        });
    }

    private static Election election(ProxiedClient c) {
        return c.holdfast.election(c.name);
    }

    private static String leader(ProxiedClient c) {
        return c.read("elections", "").object("leader").text("value");
    }

    private void groups() {
        tests.put(
                "MemberGroup.join(String, String)",
                c -> c.call(() -> join(c), () -> assertEquals(List.of("a"), members(c))));
        tests.put("MemberGroup.members()", c -> {
            c.direct.group(c.name).join("m", "a");
            c.returns("a", () -> c.holdfast.group(c.name).members().get(0).value());
        });
        tests.put("MemberGroup.watch(Consumer)", c -> {
            c.direct.group(c.name).join("m", "a");
            var seen = new CopyOnWriteArrayList<List<MemberGroup.Member>>();
            c.completes(() -> c.holdfast.group(c.name).watch(seen::add), () -> !seen.isEmpty());
            assertEquals(1, seen.get(0).size());
        });
        tests.put("Membership.update(String)", c -> {
            var membership = join(c);
            c.call(() -> membership.update("b"), () -> assertEquals(List.of("b"), members(c)));
        });
        tests.put(
                "Membership.close()",
                c -> c.completes(join(c)::close, () -> members(c).isEmpty()));
    }

    private static Membership join(ProxiedClient c) {
        return c.holdfast.group(c.name).join("m", "a");
    }

    private static List<String> members(ProxiedClient c) {
        return c.direct.group(c.name).members().stream()
                .map(MemberGroup.Member::value)
                .toList();
    }

    private void queues() {
        sends("MessageQueue.send(Content)", queue -> List.of(queue.send(BODY)));
        sends("MessageQueue.send(Message)", queue -> List.of(queue.send(Message.of(BODY))));
        sends("MessageQueue.sendAll(List)", queue -> queue.sendAll(Collections.nCopies(2, Message.of(BODY))));
        tests.put("MessageQueue.receive(int, Duration)", c -> {
            var queue = queue(c, 5);
            c.call(() -> assertFirstDeliveries(5, queue.receive(10, Duration.ZERO)), () -> {});
        });
        tests.put("MessageQueue.acknowledgeAndReceive(List, int, Duration)", c -> {
            var queue = queue(c, 3);
            var done = queue.receive(1, HOUR);
            c.call(
                    () -> assertFirstDeliveries(2, queue.acknowledgeAndReceive(done, 10, Duration.ZERO)),
                    () -> assertEquals(2, messages(c).size()));
        });
        tests.put("MessageQueue.acknowledge(Collection)", c -> {
            var queue = queue(c, 2);
            var done = queue.receive(2, HOUR);
            c.call(() -> assertEquals(List.of(), queue.acknowledge(done)), () -> assertEquals(List.of(), messages(c)));
        });
    }

    private void sends(String method, Function<MessageQueue, List<String>> send) {
        tests.put(method, c -> {
            var queue = queue(c, 0);
            var ids = new ArrayList<String>();
            c.call(
                    () -> ids.addAll(send.apply(queue)),
                    () -> assertEquals(
                            ids,
                            messages(c).stream()
                                    .map(message -> message.text("id"))
                                    .toList()));
        });
    }

    /** Creates a queue with messages of one group. */
    private static MessageQueue queue(ProxiedClient c, int messages) {
        var queue = c.holdfast.queue(c.name);
        queue.define(QueueSettings.defaults().visibility(Duration.ofMinutes(10)).backoff(HOUR));
        queue.sendAll(Collections.nCopies(messages, Message.of(BODY).group("g")));
        return queue;
    }

    private static List<JsonObject> messages(ProxiedClient c) {
        return c.read("queues", "/messages").objects("messages");
    }

    private static void assertFirstDeliveries(int count, List<ReceivedMessage> messages) {
        assertEquals(count, messages.size());
        for (var message : messages) {
            assertEquals(1, message.attempt());
            assertEquals(BODY.text(), message.body().text());
        }
    }

    private void settlements() {
        settles("ReceivedMessage.acknowledge()", ReceivedMessage::acknowledge);
        settles("ReceivedMessage.release()", ReceivedMessage::release, "ready");
        settles("ReceivedMessage.release(Duration)", message -> message.release(HOUR), "delayed");
        settles("ReceivedMessage.fail(String)", message -> message.fail("x"), "delayed");
        settles("ReceivedMessage.fail(String, Duration)", message -> message.fail("x", Duration.ZERO), "ready");
        settles("ReceivedMessage.bury(String)", message -> message.bury("x"), "dead");
        tests.put("ReceivedMessage.extend(Duration)", c -> {
            var message = queue(c, 1).receive(1, HOUR).get(0);
            c.call(() -> message.extend(HOUR), () -> assertTrue(hiddenMillis(c) > HOUR.toMillis() / 2));
        });
        keepsHidden("ReceivedMessage.keepHidden(Runnable)", message -> message.keepHidden(() -> {}));
        keepsHidden("ReceivedMessage.keepHidden(Duration, Runnable)", message -> message.keepHidden(HOUR, () -> {}));
    }

    private void keepsHidden(String method, Consumer<ReceivedMessage> call) {
        tests.put(method, c -> {
            // The first extension is due at once, long before the deadline.
            var queue = queue(c, 1);
            var delivery = Map.of("receipt", queue.receive(1, HOUR).get(0).receipt(), "visibilityMillis", 180_000);
            var message = new ReceivedMessage(
                    queue,
                    new JsonObject(delivery),
                    System.nanoTime() - Duration.ofMinutes(1).toNanos());
            c.completes(() -> call.accept(message), c.proxy::hasRelayedSuccess);
        });
    }

    private static long hiddenMillis(ProxiedClient c) {
        return messages(c).get(0).number("remainingMillis", 0);
    }

    private void settles(String method, Action<ReceivedMessage> settle, String... states) {
        tests.put(method, c -> {
            var message = queue(c, 1).receive(1, HOUR).get(0);
            c.call(
                    () -> settle.run(message),
                    () -> assertEquals(
                            List.of(states),
                            messages(c).stream().map(left -> left.text("state")).toList()));
            assertEquals(!c.interference.blocks(), message.isSettled());
        });
    }

    private void cacheReads() {
        reads("SharedCache.view(String)", c -> c.cache.view(c.name).get(c.name));
        tests.put("SharedCache.watch(String, Consumer)", c -> {
            long version = c.cache.put(c.name, BODY);
            var seen = new CopyOnWriteArrayList<Map<String, CacheEntry>>();
            c.completes(() -> c.cache.watch(c.name, seen::add), () -> !seen.isEmpty());
            assertEquals(version, seen.get(0).get(c.name).version());
        });
        reads("SharedCache.get(String)", c -> c.cache.get(c.name).orElseThrow());
        reads(
                "SharedCache.withLocalCopies()",
                c -> c.cache.withLocalCopies().get(c.name).orElseThrow());
        reads(
                "SharedCache.getAll(Collection)",
                c -> c.cache.getAll(List.of(c.name)).get(c.name));
        reads(
                "SharedCache.getOrLease(String)",
                c -> c.cache.getOrLease(c.name).entry().orElseThrow());
        tests.put("SharedCache.getReadOnly(String)", c -> {
            c.cache.put(c.name, BODY);
            c.returns(
                    ByteBuffer.wrap(BODY.bytes()),
                    () -> c.cache.getReadOnly(c.name).orElseThrow().value());
        });
        tests.put(
                "SharedCache.get(String, EntryOptions, Callable)",
                c -> c.returns(BODY, () -> c.cache.get(c.name, OPTIONS, () -> BODY)));
        tests.put("FillLease.fill(Content, EntryOptions)", c -> {
            var lease = c.cache.getOrLease(c.name).lease().orElseThrow();
            // The lease may expire while a dead connection is tried.
            c.call(() -> assertEquals(lease.fill(BODY, OPTIONS) ? BODY.text() : "", value(c)), () -> {});
        });
        tests.put("FillLease.keepAlive()", c -> {
            long terms = c.sumOfTerms();
            var lease = c.cache.getOrLease(c.name).lease().orElseThrow();
            // A new leader refuses the leases of its predecessor.
            c.attempts(lease::keepAlive, () -> c.proxy.hasRelayedSuccess() || c.sumOfTerms() > terms);
        });
        tests.put(
                "FillLease.release()",
                c -> c.attempts(
                        c.cache.getOrLease(c.name).lease().orElseThrow()::release,
                        () -> c.direct.cache(CACHE).getOrLease(c.name).lease().isPresent()));
    }

    private void reads(String method, Function<ProxiedClient, CacheEntry> read) {
        tests.put(
                method,
                c -> c.returns(List.of(c.cache.put(c.name, BODY), BODY.text()), () -> {
                    var entry = read.apply(c);
                    return List.of(entry.version(), entry.value().text());
                }));
    }

    private void cacheWrites() {
        var text = BODY.text();
        changes(
                "SharedCache.put(String, Content)",
                text,
                (c, version) -> assertTrue(c.cache.put(c.name, BODY) > version));
        changes(
                "SharedCache.put(String, Content, EntryOptions)",
                text,
                (c, version) -> assertTrue(c.cache.put(c.name, BODY, OPTIONS) > version));
        changes(
                "SharedCache.putAll(Map, EntryOptions)",
                text,
                (c, version) -> c.cache.putAll(Map.of(c.name, BODY), OPTIONS));
        changes(
                "SharedCache.replace(String, long, Content, EntryOptions)",
                text,
                (c, version) -> assertTrue(c.cache.replace(c.name, version, BODY, OPTIONS)));
        changes(
                "SharedCache.increment(String, long)",
                "3",
                (c, version) -> assertEquals(3, c.cache.increment(c.name, 2)));
        changes(
                "SharedCache.increment(String, long, EntryOptions)",
                "3",
                (c, version) -> assertEquals(3, c.cache.increment(c.name, 2, OPTIONS)));
        changes(
                "SharedCache.touch(String, EntryOptions)",
                "1",
                (c, version) -> assertTrue(c.cache.touch(c.name, EntryOptions.defaults())));
        changes("SharedCache.delete(String)", "", (c, version) -> c.cache.delete(c.name));
        changes("SharedCache.delete(String, long)", "", (c, version) -> assertTrue(c.cache.delete(c.name, version)));
        changes("SharedCache.deleteAll(Collection)", "", (c, version) -> c.cache.deleteAll(List.of(c.name)));
        changes("SharedCache.deletePrefix(String)", "", (c, version) -> c.cache.deletePrefix(c.name));
        changes("SharedCache.purge(String[])", "", (c, version) -> c.cache.purge(c.name));
        tests.put(
                "SharedCache.insert(String, Content, EntryOptions)",
                c -> c.call(
                        () -> assertTrue(c.cache.insert(c.name, BODY, OPTIONS).isPresent()),
                        () -> assertEquals(text, value(c))));
        tests.put(
                "SharedCache.putIfAbsent(String, Content, EntryOptions)",
                c -> c.call(
                        () -> assertTrue(c.cache.putIfAbsent(c.name, BODY, OPTIONS)),
                        () -> assertEquals(text, value(c))));
    }

    /** @param change receives the version of an entry with the value 1 */
    private void changes(String method, String expected, ObjLongConsumer<ProxiedClient> change) {
        tests.put(method, c -> {
            long version = c.cache.put(c.name, Content.json(1), OPTIONS.tags(c.name));
            c.call(() -> change.accept(c, version), () -> assertEquals(expected, value(c)));
        });
    }

    private static String value(ProxiedClient c) {
        return c.direct
                .cache(CACHE)
                .get(c.name)
                .map(entry -> entry.value().text())
                .orElse("");
    }

    private void definitions() {
        var queue = QueueSettings.defaults().ttl(HOUR);
        var cache = CacheSettings.defaults().ttl(HOUR);
        var map = Map.of("ttl", "1h");
        defines(
                "MessageQueue.define(QueueSettings)",
                "queues",
                c -> c.holdfast.queue(c.name).define(queue));
        defines(
                "MessageQueue.createIfMissing(QueueSettings)",
                "queues",
                c -> assertTrue(c.holdfast.queue(c.name).createIfMissing(queue)));
        defines(
                "MessageQueue.createIfMissing(Map)",
                "queues",
                c -> assertTrue(c.holdfast.queue(c.name).createIfMissing(map)));
        defines(
                "SharedCache.define(CacheSettings)",
                "caches",
                c -> c.holdfast.cache(c.name).define(cache));
        defines(
                "SharedCache.createIfMissing(CacheSettings)",
                "caches",
                c -> assertTrue(c.holdfast.cache(c.name).createIfMissing(cache)));
        defines(
                "SharedCache.createIfMissing(Map)",
                "caches",
                c -> assertTrue(c.holdfast.cache(c.name).createIfMissing(map)));
        tests.put("SharedCache.allowClientCopies()", c -> {
            c.direct.cache(c.name).define(cache);
            c.call(
                    () -> c.repeating(c.holdfast.cache(c.name)::allowClientCopies),
                    () -> assertEquals(true, c.read("caches", "").members().get("clientCopies")));
        });
    }

    private void defines(String method, String collection, Action<ProxiedClient> define) {
        tests.put(
                method,
                c -> c.call(
                        () -> define.run(c),
                        () -> assertEquals(
                                HOUR.toMillis(), c.read(collection, "").number("ttlMillis", 0))));
    }
}

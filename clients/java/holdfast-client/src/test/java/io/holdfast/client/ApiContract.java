package io.holdfast.client;

import static io.holdfast.client.Waits.eventually;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Tests settings, batches, groups and watches against real nodes, which it shares with {@link ClusterTest}. */
interface ApiContract {

    /** The order of tests of fill leases, which are lost when a new cluster rebalances its leaders. */
    int AFTER_REBALANCING = Integer.MAX_VALUE - 1;

    ServerCluster servers();

    private JsonObject read(String... path) {
        return servers().requests().send(Request.get(Request.path(path))).json();
    }

    @Test
    default void serverAcceptsEveryTypedSetting() {
        var time = Duration.ofSeconds(77);
        try (var holdfast = servers().client().build()) {
            var queue = holdfast.queue("typed");
            assertTrue(queue.createIfMissing(QueueSettings.defaults().autoShards()));
            assertFalse(queue.createIfMissing(QueueSettings.defaults()));
            queue.define(QueueSettings.defaults()
                    .visibility(time)
                    .failuresMax(2)
                    .attemptsMax(3)
                    .backoff(time)
                    .backoffMax(time)
                    .ttl(time)
                    .onExpiry(QueueSettings.OnExpiry.BURY)
                    .deduplication(time)
                    .deduplicationMode(QueueSettings.DeduplicationMode.WINDOW)
                    .messagesMax(1_000)
                    .bytesMax(1 << 30)
                    .inFlightMax(100)
                    .onFailure(QueueSettings.OnFailure.BURY_GROUP)
                    .keepDead(time));
            holdfast.cache("typed")
                    .define(CacheSettings.defaults()
                            .ttl(time)
                            .maxBytes(1 << 26)
                            .staleWhileRevalidate(time)
                            .staleIfError(time)
                            .jitter(10)
                            .negativeTtl(time)
                            .backing(CacheSettings.Backing.NONE));
        }
        assertTrue(read("queues", "typed").toString().contains("bury-group"));
        assertTrue(read("caches", "typed").toString().contains("77000"));
    }

    @Test
    default void batchedMessageEqualsOneSentIndividually() throws InterruptedException {
        try (var holdfast = servers().client().build()) {
            var queue = holdfast.queue("batched");
            queue.createIfMissing(QueueSettings.defaults().shards(1));
            var message = Message.of(new Content("image/png", new byte[] {0, -1}))
                    .group("ü %")
                    .attribute("Tenant", "a+b ü");
            var ids = new ArrayList<>(queue.sendAll(List.of(message, message.ttl(Duration.ofHours(1)))));
            ids.add(queue.send(message));
            var received = queue.receive(10, Duration.ofSeconds(20));
            assertEquals(ids, received.stream().map(ReceivedMessage::id).toList());
            for (var each : received) {
                assertArrayEquals(new byte[] {0, -1}, each.body().bytes());
                assertEquals("image/png", each.body().type());
                assertEquals("ü %", each.group());
                assertEquals(Map.of("tenant", "a+b ü"), each.attributes());
            }
        }
    }

    @Test
    default void batchesMayExceedTheLimitsOfOneRequest() throws InterruptedException {
        try (var holdfast = servers().client().build()) {
            var queue = holdfast.queue("bulk");
            queue.createIfMissing(QueueSettings.defaults().visibility(Duration.ofHours(1)));
            var ids = queue.sendAll(Collections.nCopies(101, Message.of(new Content("x/y", new byte[30_000]))));
            var received = new ArrayList<ReceivedMessage>();
            while (received.size() < 101) {
                received.addAll(queue.receive(100, Duration.ofSeconds(20)));
            }
            assertEquals(ids, received.stream().map(ReceivedMessage::id).toList());
            queue.acknowledgeAndReceive(received, 1, Duration.ZERO);
            assertTrue(received.stream().allMatch(ReceivedMessage::isSettled));

            var cache = holdfast.cache("bulk");
            cache.createIfMissing(CacheSettings.defaults());
            var values = IntStream.range(0, 1_001).boxed().collect(Collectors.toMap(String::valueOf, Content::json));
            cache.putAll(values, EntryOptions.defaults());
            assertEquals(values.keySet(), cache.getAll(values.keySet()).keySet());
            cache.deleteAll(values.keySet());
            assertEquals(Map.of(), cache.getAll(values.keySet()));
        }
    }

    @Test
    default void consumerThatAcknowledgesAndReceivesServesEveryShard() throws InterruptedException {
        try (var holdfast = servers().client().build()) {
            var queue = holdfast.queue("fair");
            queue.createIfMissing(QueueSettings.defaults().shards(2));
            var message = Message.of(Content.text(""));
            queue.sendAll(Collections.nCopies(100, message));
            var shards = new HashSet<Character>();
            var messages = List.<ReceivedMessage>of();
            while (shards.size() < 2) {
                messages = queue.acknowledgeAndReceive(messages, 1, Duration.ofSeconds(20));
                shards.add(messages.get(0).id().charAt(0));
                queue.sendAll(Collections.nCopies(4, message)); // no shard runs empty
            }
        }
    }

    @Test
    default void cacheBatchesAndCountersApplyTheirOptions() {
        try (var holdfast = servers().client().build()) {
            var cache = holdfast.cache("batched");
            cache.createIfMissing(CacheSettings.defaults().staleWhileRevalidate(Duration.ofHours(1)));
            var values = Map.of(
                    "a/b",
                    Content.text("ü"),
                    "json",
                    Content.jsonText("[1.50,0.12345678901234567890123]"),
                    "null",
                    Content.json(null),
                    "bytes",
                    new Content("image/png", new byte[] {0, -1}));
            var tagged = EntryOptions.defaults().tags("a \"b\"");
            cache.putAll(values, tagged);
            var found = cache.getAll(values.keySet());
            values.forEach((key, value) ->
                    assertArrayEquals(value.bytes(), found.get(key).value().bytes(), key));
            assertFalse(found.get("json").isStale());
            cache.deleteAll(List.of("json", "missing"));
            assertEquals(Set.of("a/b"), cache.getAll(List.of("json", "a/b")).keySet());
            assertEquals(-5, cache.increment("count", -5, tagged));
            assertEquals(-3, cache.increment("count", 2));
            cache.purge("a \"b\"");
            assertEquals(Map.of(), cache.getAll(List.of("a/b", "count")));
            cache.putAll(values, tagged.ttl(Duration.ofMillis(1)));
            eventually(() -> cache.getAll(List.of("json")).get("json").isStale());
        }
    }

    @Test
    @Order(AFTER_REBALANCING)
    default void onlyOneCallerGetsAFillLease() {
        try (var holdfast = servers().client().build()) {
            var cache = holdfast.cache("leased");
            cache.createIfMissing(CacheSettings.defaults());
            var lease = cache.getOrLease("key").lease().orElseThrow();
            assertEquals(new CacheLookup(Optional.empty(), Optional.empty(), false), cache.getOrLease("key"));
            assertTrue(lease.fill(null, EntryOptions.defaults()));
            assertTrue(cache.getOrLease("key").isAbsent());
        }
    }

    @Test
    default void candidacyAndMembershipRecoverFromALostSession() throws InterruptedException {
        try (var holdfast = servers().client().build()) {
            var election = holdfast.election("recovering");
            var group = holdfast.group("recovering");
            var terms = new LinkedBlockingQueue<Long>();
            var observedTerm = new AtomicLong(-1);
            var observedMembers = new AtomicReference<List<MemberGroup.Member>>(List.of());
            election.watch(
                    leader -> observedTerm.set(leader.map(Election.Leader::term).orElse(0L)));
            group.watch(observedMembers::set);
            try (var membership = group.join("a/1", "old");
                    var candidacy = election.participate("", leadership -> terms.add(leadership.term()))) {
                membership.update("new");
                long firstTerm = terms.take();
                var session = read("elections", "recovering").object("leader").text("session");
                servers().requests().send(Request.delete(Request.path("sessions", session)));
                long secondTerm = terms.take();
                eventually(() -> observedTerm.get() == secondTerm && membership.isActive());
                eventually(() -> observedMembers.get().stream().anyMatch(member -> member.joined() > firstTerm));
                assertEquals("new", group.members().get(0).value());
            }
            assertEquals(List.of(), group.members());
            eventually(() -> observedTerm.get() == 0 && observedMembers.get().isEmpty());
        }
    }

    @Test
    default void membersAreListedAcrossPages() {
        try (var holdfast = servers().client().build()) {
            var group = holdfast.group("large");
            var names = IntStream.range(0, 101).mapToObj(number -> "m" + number).toList();
            names.forEach(name -> group.join(name, ""));
            assertFalse(read("groups", "large").text("cursor").isEmpty());
            assertEquals(
                    names,
                    group.members().stream().map(MemberGroup.Member::name).toList());
        }
    }

    @Test
    default void permitsThatShareATokenAreReleasedSeparately() throws Exception {
        try (var holdfast = servers().client().build()) {
            var semaphore = holdfast.semaphore("pair");
            semaphore.define(2);
            var both = semaphore.acquire(2);
            var first = Waits.async(() -> semaphore.acquire(1));
            var second = Waits.async(() -> semaphore.acquire(1));
            eventually(() -> read("semaphores", "pair").list("waiters").size() == 2);
            both.close();
            assertEquals(first.get().token(), second.get().token());
            first.get().close();
            second.get().close();
            assertTrue(semaphore.tryAcquire(2, Duration.ZERO).isPresent());
        }
    }

    @Test
    default void closingAPartlyLostHoldReleasesItsOtherLocks() throws InterruptedException {
        try (var holdfast = servers().client().build()) {
            var hold = holdfast.locks().acquire(List.of("forced", "remaining"), LockOptions.atOnce());
            servers()
                    .requests()
                    .send(Request.post(Request.path("locks", "forced", "force-release"), Map.of("reason", "test")));
            eventually(() -> !hold.isHeld());
            assertThrows(GrantLostException.class, hold::close);
            assertEquals("FREE", read("locks", "remaining").text("state"));
        }
    }
}

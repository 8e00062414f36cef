package io.holdfast.client;

import static io.holdfast.client.Waits.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.client.FakeNode.Answer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class SharedCacheTest {

    private static final String GET = "GET /api/v1/caches/users/entries/a%2Fb";
    private static final String PUT = "PUT /api/v1/caches/users/entries/a%2Fb";
    private static final Answer MISS = Answer.problem(404, "entry-unknown");
    private static final Answer FOUND = Answer.json(200, Map.of("n", 1)).with("ETag", "\"13\"");

    private FakeNode node;
    private Holdfast holdfast;
    private SharedCache cache;

    @BeforeEach
    void start() throws IOException {
        node = new FakeNode();
        holdfast = node.client().build();
        cache = holdfast.cache("users");
        node.on(PUT, call -> Answer.json(201, Map.of()).with("ETag", "\"14\""));
    }

    @AfterEach
    void stop() {
        holdfast.close();
        node.close();
    }

    private Content load(Content value) throws Exception {
        return cache.get("a/b", EntryOptions.defaults(), () -> value);
    }

    @Test
    void getReturnsTheVersionAndStaleness() {
        node.on(GET, FOUND, FOUND.with("Cache-Status", "n1; hit; ttl=-3; detail=stale"), MISS);
        var entry = cache.get("a/b").orElseThrow();
        assertEquals(13, entry.version());
        assertEquals(Map.of("n", 1L), entry.value().json());
        assertFalse(entry.isStale());
        assertTrue(cache.get("a/b").orElseThrow().isStale());
        assertTrue(cache.get("a/b").isEmpty());
    }

    @Test
    void missingCacheIsAnErrorRatherThanAMiss() {
        node.on(GET, call -> Answer.problem(404, "cache-unknown"));
        assertThrows(HoldfastException.class, () -> cache.get("a/b"));
        assertThrows(HoldfastException.class, () -> load(Content.text("x")));
    }

    @Test
    void writesSendTheirOptionsAndConditions() {
        var options = EntryOptions.defaults().ttl(Duration.ofMinutes(1)).tags("people", "on \"sale\", now");
        assertEquals(14, cache.put("a/b", Content.text("x"), options));
        assertEquals(
                "\"people\" \"on \\\"sale\\\", now\"", node.calls(PUT).get(0).header("Cache-Tag"));
        assertTrue(node.calls(PUT).get(0).target().endsWith("?ttl=60000ms"));
        assertTrue(cache.replace("a/b", 14, Content.text("x"), EntryOptions.defaults()));
        assertEquals("\"14\"", node.calls(PUT).get(1).header("If-Match"));
        node.on(PUT, call -> Answer.problem(412, "version-differs"));
        assertFalse(cache.putIfAbsent("a/b", Content.text("x"), EntryOptions.defaults()));
        assertThrows(IllegalArgumentException.class, () -> options.tags("ü"));
    }

    @Test
    void missIsLoadedUnderAFillLease() throws Exception {
        node.on(GET, MISS.with("Retry-After", "9"), MISS.with("Fill-Lease", "3.2.f; ttl=10"));
        assertEquals("x", load(Content.text("x")).text());
        assertEquals("3.2.f", node.calls(PUT).get(0).header("Fill-Lease"));
        assertEquals("", node.calls(GET).get(0).header("Prefer"), "a hit must not be a long poll");
        assertEquals("wait=20", node.calls(GET).get(1).header("Prefer"));
    }

    @Test
    void threadsThatMissOneKeyShareTheirReadsAndOnePoll() throws Exception {
        var filled = new CountDownLatch(1);
        node.on(GET, call -> {
            if (!call.header("Prefer").isEmpty()) {
                Waits.await(filled);
            }
            return filled.getCount() == 0 ? FOUND : MISS;
        });
        var hit = Map.of("key", "a/b", "status", 200, "valueEncoding", "text", "value", "{\"n\":1}", "version", "1");
        var miss = Map.of("key", "a/b", "status", 404, "code", "entry-unknown");
        node.on("/batch-get", call -> Answer.json(200, Map.of("items", List.of(filled.getCount() == 0 ? hit : miss))));
        var results = new ArrayList<FutureTask<Content>>();
        var threads = new ArrayList<Thread>();
        for (int i = 0; i < 40; i++) {
            results.add(new FutureTask<>(() -> load(null)));
            threads.add(new Thread(results.get(i)));
        }
        threads.forEach(Thread::start);

        Waits.eventually(() ->
                threads.stream().filter(SharedCacheTest::awaitsAnotherThread).count() == 39 && polls() > 0);
        assertEquals(1, polls());
        filled.countDown();

        for (var result : results) {
            assertEquals("{\"n\":1}", result.get().text());
        }
    }

    @Test
    void aFewConcurrentReadsDoNotShareARequest() throws Exception {
        var arrived = new CountDownLatch(8);
        node.on(GET, call -> {
            arrived.countDown();
            Waits.await(arrived);
            return FOUND;
        });

        var reads = Stream.generate(() -> Waits.async(() -> cache.get("a/b")))
                .limit(8)
                .toList();

        for (var read : reads) {
            assertTrue(read.get().isPresent());
        }
        assertEquals(List.of(), node.calls("/batch-get"));
    }

    private long polls() {
        return node.calls(GET).stream()
                .filter(call -> !call.header("Prefer").isEmpty())
                .count();
    }

    private static boolean awaitsAnotherThread(Thread thread) {
        var callers = Stream.of(thread.getStackTrace())
                .map(StackTraceElement::getClassName)
                .toList();
        int wait = callers.indexOf(Wait.class.getName());
        return wait >= 0 && callers.get(wait + 1).equals(FillWaits.class.getName());
    }

    @Test
    void cachedValueOrAbsenceSkipsTheLoader() throws Exception {
        node.on(GET, FOUND, Answer.problem(404, "entry-absent"));
        assertEquals("{\"n\":1}", load(null).text());
        assertNull(load(Content.text("x")));
        assertEquals(0, node.calls(PUT).size());
    }

    @Test
    void nullFromTheLoaderIsCachedAsAbsent() throws Exception {
        node.on(GET, MISS.with("Fill-Lease", "3.2.f; ttl=10"));
        assertNull(load(null));
        assertTrue(node.calls(PUT).get(0).target().endsWith("?absent=true"));
    }

    @Test
    void loadedValueIsReturnedIfTheLeaseIsVoid() throws Exception {
        node.on(GET, MISS.with("Fill-Lease", "3.2.f; ttl=10"));
        node.on(PUT, Answer.problem(412, "fill-lease-void"));
        assertEquals("x", load(Content.text("x")).text());
    }

    @Test
    void loaderFailureIsRethrownAndReleasesTheLease() {
        node.on(GET, MISS.with("Fill-Lease", "3.2.f; ttl=10"));
        assertThrows(
                IOException.class,
                () -> cache.get("a/b", EntryOptions.defaults(), () -> {
                    throw new IOException("no database");
                }));
        assertEquals(0, node.calls(PUT).size());
        var returned = "DELETE /api/v1/caches/users/entries/a%2Fb/fill-lease";
        eventually(() -> !node.calls(returned).isEmpty());
        assertEquals("3.2.f", node.calls(returned).get(0).header("Fill-Lease"));
    }

    @Test
    void slowLoadIsStoredIfTheNodeCannotRenewLeases() throws Exception {
        node.on(GET, MISS.with("Fill-Lease", "3.2.f; ttl=1"));
        node.on("/fill-lease", call -> Answer.problem(405, "method-not-allowed"));
        cache.get("a/b", EntryOptions.defaults(), () -> {
            eventually(() -> !node.calls("/fill-lease").isEmpty());
            return Content.text("slow");
        });
        assertEquals("3.2.f", node.calls("/fill-lease").get(0).header("Fill-Lease"));
        assertEquals("slow", node.calls(PUT).get(0).text());
    }

    @Test
    void unpairedSurrogateIsRejectedAloneAndInABatch() {
        var whole = "a\ud83d\udd12";
        var cut = whole.substring(0, 2);
        assertEquals(whole, Content.text(whole).text());
        assertThrows(IllegalArgumentException.class, () -> Content.json(List.of(cut)));
        assertThrows(
                IllegalArgumentException.class,
                () -> Message.of(Content.text("")).group(cut));
        assertThrows(IllegalArgumentException.class, () -> cache.get(cut));
        assertThrows(IllegalArgumentException.class, () -> cache.getAll(List.of(cut)));
        assertThrows(IllegalArgumentException.class, () -> cache.delete(cut));
        assertThrows(IllegalArgumentException.class, () -> cache.deleteAll(List.of(cut)));
    }

    @Test
    void staleEntryIsReloaded() throws Exception {
        var stale = FOUND.with("Cache-Status", "n1; hit; detail=stale");
        node.on(GET, stale, stale.with("Fill-Lease", "3.2.f; ttl=10"));
        assertEquals("new", load(Content.text("new")).text());
    }

    @Test
    void oversizedValueFailsAPutButNotALoad() throws Exception {
        var large = Content.text("x".repeat((1 << 20) + 1));
        var problem = assertThrows(HoldfastException.class, () -> cache.put("a/b", large));
        assertTrue(problem.getMessage().contains("key a/b in the cache users"), problem.getMessage());
        node.on(GET, MISS, MISS.with("Fill-Lease", "3.2.f; ttl=10"));
        assertEquals(large, load(large));
        eventually(() -> !node.calls("/fill-lease").isEmpty());
    }

    @Test
    void cacheFailsFastAfterATimeoutUntilAProbeSucceeds() {
        try (var client = Holdfast.builder()
                .nodes(node.address())
                .cacheRequestLimit(Duration.ofSeconds(2))
                .build()) {
            node.on(GET, call -> Answer.problem(503, "no-leader"));
            assertTimeout(
                    Duration.ofSeconds(10),
                    () -> assertThrows(
                            ClusterUnavailableException.class,
                            () -> client.cache("users").get("a/b")));
            assertThrows(
                    ClusterUnavailableException.class,
                    () -> client.cache("users").put("a/b", Content.text("x")));
            assertEquals(List.of(), node.calls(PUT));
            node.on("/caches/other", Answer.json(201, Map.of()));
            assertTrue(client.cache("other").createIfMissing(CacheSettings.defaults()));

            node.on(GET, call -> FOUND);
            eventually(() -> {
                try {
                    return client.cache("users").get("a/b").isPresent();
                } catch (ClusterUnavailableException e) {
                    return false;
                }
            });
        }
    }

    @Test
    void getAllReadsAValueSeparatelyIfItIsTooLargeForTheBatch() {
        node.on("/batch-get", Answer.json(200, Map.of("items", List.of(Map.of("key", "a/b", "status", 413)))));
        node.on(GET, FOUND);
        assertEquals(13, cache.getAll(List.of("a/b")).get("a/b").version());
    }
}

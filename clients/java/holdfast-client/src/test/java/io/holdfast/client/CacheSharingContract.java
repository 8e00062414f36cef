package io.holdfast.client;

import static io.holdfast.client.Waits.async;
import static io.holdfast.client.Waits.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Tests shared requests and local copies of caches against real nodes. */
interface CacheSharingContract {

    ServerCluster servers();

    @Test
    default void concurrentCacheCallsHaveTheResultsOfSingleOnes() throws Exception {
        try (var holdfast = servers().client().build()) {
            var cache = holdfast.cache("concurrent");
            cache.createIfMissing(CacheSettings.defaults());
            cache.put("counter", Content.text("0"));
            var threads = new ArrayList<Future<?>>();
            for (int thread = 0; thread < 12; thread++) {
                var key = "key/" + thread;
                threads.add(async(() -> {
                    for (int round = 0; round < 4; round++) {
                        useEntry(cache, key);
                    }
                    incrementByReplacing(cache);
                    return null;
                }));
            }
            for (var thread : threads) {
                thread.get();
            }
            assertEquals("12", cache.get("counter").orElseThrow().value().text());
        }
    }

    private static void useEntry(SharedCache cache, String key) {
        var options = EntryOptions.defaults().ttl(Duration.ofHours(1)).tags("on \"sale\", now");
        var json = Content.jsonText("{ \"price\": 1.50 }");
        long version = cache.put(key, json, options);
        var entry = cache.get(key).orElseThrow();
        assertEquals(
                List.of(version, json.type(), json.text()),
                List.of(entry.version(), entry.value().type(), entry.value().text()));
        assertFalse(cache.putIfAbsent(key, json, options));
        assertFalse(cache.delete(key, version + 1));
        assertEquals(
                400,
                assertThrows(HoldfastException.class, () -> cache.put(key, json, options.ttl(Duration.ofDays(999))))
                        .status());
        assertTrue(cache.replace(key, version, Content.text(key), options));
        assertEquals(
                "text/plain;charset=utf-8",
                cache.get(key).orElseThrow().value().type().toLowerCase(Locale.ROOT));
        cache.delete(key);
        assertEquals(Optional.empty(), cache.get(key));
    }

    private static void incrementByReplacing(SharedCache cache) {
        while (true) {
            var entry = cache.get("counter").orElseThrow();
            var next =
                    Content.text(Integer.toString(Integer.parseInt(entry.value().text()) + 1));
            if (cache.replace("counter", entry.version(), next, EntryOptions.defaults())) {
                return;
            }
        }
    }

    private void awaitCopy(SharedCache cache, String key) {
        eventually(() -> {
            cache.get(key);
            return servers()
                    .get(Request.path("caches", cache.name(), "entries", key, "line"))
                    .contains(":copies\"");
        });
    }

    @Test
    default void everyKindOfChangeReachesLocalCopies() throws Exception {
        try (var writer = servers().client().build();
                var reader = servers().client().sessionName("copies").build()) {
            var cache = writer.cache("copied");
            cache.define(CacheSettings.defaults()
                    .negativeTtl(Duration.ofHours(2))
                    .jitter(5)
                    .eviction(CacheSettings.Eviction.WRITTEN)
                    .copies(CacheSettings.Copies.LEADER_REGION));
            cache.allowClientCopies();
            assertTrue(servers()
                    .get("/api/v1/caches/copied")
                    .contains("\"jitterPercent\":5,\"negativeTtlMillis\":7200000"));
            assertTrue(servers().get("/api/v1/caches/copied").contains("\"written\",\"copies\":\"leader-region\""));
            var copies = reader.cache("copied").withLocalCopies();
            var value = Content.text("1");
            var tagged = EntryOptions.defaults().tags("people");
            List<Runnable> changes = List.of(
                    () -> cache.put("k", value, tagged),
                    () -> cache.increment("k", 1),
                    () -> cache.purge("people"),
                    () -> cache.getOrLease("k").lease().orElseThrow().fill(null, tagged),
                    () -> copies.putAll(Map.of("k", value), tagged),
                    () -> copies.delete("k"),
                    () -> cache.put("k", value),
                    () -> servers().requests().send(Request.post("/api/v1/caches/copied/clear", Map.of())));
            for (var change : changes) {
                awaitCopy(copies, "k");
                change.run();
                assertEquals(
                        cache.get("k").map(CacheEntry::version), copies.get("k").map(CacheEntry::version));
            }

            cache.put("k", value, EntryOptions.defaults().ttl(Duration.ofSeconds(1)));
            eventually(() -> {
                boolean hasExpired = cache.get("k").isEmpty();
                assertFalse(copies.get("k").isPresent() && hasExpired);
                return hasExpired;
            });
            awaitCopy(copies, "k");
            servers().requests().send(Request.delete("/api/v1/caches/copied"));
            eventually(() -> {
                try {
                    assertEquals(Optional.empty(), copies.get("k"));
                    return false;
                } catch (HoldfastException e) {
                    return e.code().equals("cache-unknown");
                }
            });
        }
    }

    /** As behind a load balancer. The lease is short, so the steps are repeated if it expires between them. */
    @Test
    default void leaseWorksThroughAnyNode() throws Exception {
        servers().requests().send(Request.put("/api/v1/caches/balanced", Map.of("clientCopies", true)));
        try (var first = at(0);
                var second = at(1);
                var third = at(2)) {
            var renewal = new AtomicReference<Reply>();
            eventually(() -> {
                var leases = "/api/v1/cache-clients/balanced/leases";
                var lease = first.send(Request.post(leases, Map.of())).json().text("lease");
                var read = Map.of("keys", List.of("k"), "client", "balanced", "lease", lease);
                var item = second.send(Request.post("/api/v1/caches/balanced/entries/batch-get", read))
                        .json()
                        .objects("items")
                        .get(0);
                renewal.set(third.send(Request.post(leases + "/" + lease + "/poll", Map.of("confirmed", 0))
                        .accepting(410)));
                third.send(Request.delete(leases + "/" + lease));
                return item.number("copyMillis", 0) > 0 && renewal.get().status() == 200;
            });
            assertNotNull(renewal.get().json().members().get("leaseMillis"));
            eventually(() -> !servers().get("/api/v1/cache-clients").contains("balanced"));
        }
    }

    private ClusterClient at(int node) {
        return new ClusterClient(
                new Nodes(List.of(URI.create(servers().addresses()[node]))),
                KeySource.NONE,
                () -> null,
                Duration.ofMinutes(1));
    }
}

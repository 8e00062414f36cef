package io.holdfast.client;

import static io.holdfast.client.Waits.async;
import static io.holdfast.client.Waits.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Tests operations on prefixes, and the recipes that are built on them, against real nodes. */
interface CacheViewContract {

    ServerCluster servers();

    @Test
    default void watchedConfigurationFollowsChangesAndTheRecreationOfItsCache() {
        try (var holdfast = servers().client().build()) {
            var config = holdfast.cache("recreated-config");
            var kept = CacheSettings.defaults().eviction(CacheSettings.Eviction.NONE);
            var settings = new AtomicReference<Map<String, CacheEntry>>(Map.of());
            config.define(kept);
            CuratorExamples.configuration(config, settings);
            eventually(() -> settings.get().containsKey("{billing}/currency"));

            servers().requests().send(Request.delete(Request.path("caches", config.name())));
            eventually(() -> settings.get().isEmpty());
            config.define(kept);
            config.put("{billing}/100% a&b", Content.jsonText("{ \"n\": 1e3 }"));

            eventually(() -> settings.get().size() == 1);
            assertEquals(
                    "{ \"n\": 1e3 }",
                    settings.get().get("{billing}/100% a&b").value().text());
            assertEquals(
                    settings.get().keySet(), config.view("{billing}/100% a&").keySet());
        }
    }

    @Test
    default void deletionByPrefixContinuesBeyondOneRequestAndKeepsOtherEntries() {
        try (var holdfast = servers().client().build()) {
            var cache = holdfast.cache("deleted-by-prefix");
            cache.define(CacheSettings.defaults());
            var prefix = "{guest} 1+1&a=?"; // the braces put all entries into one data group
            var values = new HashMap<>(Map.of("{guest} 1", Content.text("kept")));
            for (int number = 0; number < 1_001; number++) {
                values.put(prefix + number, Content.text("deleted"));
            }
            cache.putAll(values, EntryOptions.defaults());

            assertThrows(HoldfastException.class, () -> cache.deletePrefix(""));
            assertThrows(IllegalArgumentException.class, () -> cache.deletePrefix("{guest} 1+1&a=\ud800"));
            assertEquals(1_001, cache.deletePrefix(prefix));
            assertEquals(Set.of("{guest} 1"), cache.view("{guest}").keySet());
        }
    }

    @Test
    default void workersPassTheBarrierTogetherAndGetDistinctNumbers() throws Exception {
        try (var holdfast = servers().client().build()) {
            var config = CuratorExamples.create(holdfast);
            var workers = new ArrayList<Future<Long>>();
            for (var worker : List.of("a", "b", "c")) {
                eventually(() -> config.view("barriers/").size() == workers.size());
                assertTrue(workers.stream().noneMatch(Future::isDone));
                workers.add(async(() -> {
                    assertTrue(CuratorExamples.barrier(config, "import-7", worker, 3));
                    return CuratorExamples.counter(config);
                }));
            }

            var numbers = new HashSet<Long>();
            for (var worker : workers) {
                numbers.add(worker.get());
            }
            assertEquals(Set.of(1L, 2L, 3L), numbers);
        }
    }
}

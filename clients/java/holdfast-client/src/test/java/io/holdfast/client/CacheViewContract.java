package io.holdfast.client;

import static io.holdfast.client.Waits.async;
import static io.holdfast.client.Waits.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Tests views, and the recipes that are built on them, against real nodes. */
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

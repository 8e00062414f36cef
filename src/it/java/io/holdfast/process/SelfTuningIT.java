package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.harness.OnSharedCluster;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RetryingClient;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/** Eviction by use and the load report, over HTTP. */
@OnSharedCluster
@Timeout(300)
class SelfTuningIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(45);
    private static final int CACHE_BYTES = 100_000;

    @Test
    void hotEntryOutlastsColdWritesOfTenTimesTheCacheSize(ProcessCluster cluster) {
        var cache = "/caches/flooded";
        try (var api = new RetryingClient(cluster)) {
            api.put("n1", cache, Map.of("maxBytes", CACHE_BYTES));
            api.put("n2", cache + "/entries/hot", Map.of("colour", "blue"));

            for (int batch = 0; batch < 10; batch++) {
                api.get("n2", cache + "/entries/hot");
                var items = IntStream.range(100 * batch, 100 * (batch + 1))
                        .mapToObj(i -> Map.of("key", "cold" + i, "value", "x".repeat(CACHE_BYTES / 100)))
                        .toList();
                api.post(cluster.names().get(batch % 3), cache + "/entries/batch-put", Map.of("items", items));
            }

            var stats = Eventually.until(
                    TIMEOUT,
                    "the cache to fit",
                    () -> api.get("n1", cache + "/stats"),
                    now -> now.path("bytes").asLong() <= CACHE_BYTES);
            assertThat(stats.findValue("evicted").asLong()).isGreaterThan(900);
            assertThat(api.get("n3", cache + "/entries/hot").path("colour").asString())
                    .isEqualTo("blue");
        }
    }

    @Test
    @Tag(Lane.SIGNALS)
    void loadReportNamesBusyResourcesAndSilentNodes(ProcessCluster cluster) {
        try (var api = new RetryingClient(cluster)) {
            api.put("n1", "/caches/busy", Map.of());
            api.put("n1", "/queues/busy", Map.of());
            api.put("n1", "/queues/busy-subscriber", Map.of("topic", "busy-topic"));

            // Earlier tests may have been busier, until their requests leave the window.
            var report = Eventually.until(
                    TIMEOUT.multipliedBy(3),
                    "all lists to name the resources",
                    () -> {
                        api.put("n1", "/caches/busy/entries/written", Map.of());
                        api.post("n2", "/caches/busy/entries/batch-get", Map.of("keys", List.of("read")));
                        api.post("n3", "/queues/busy/messages", Map.of("body", "x"));
                        api.post("n2", "/topics/busy-topic/messages?subject=news", Map.of("body", "x"));
                        api.post("n1", "/locks/busy/acquire", Map.of("owner", "tuning", "mode", "S", "ttl", "5s"));
                        return api.get("n3", "/cluster/load");
                    },
                    load -> values(load, "readKeys", "key").contains("read")
                            && values(load, "writtenKeys", "key").contains("written")
                            && values(load, "queues", "queue").containsAll(List.of("busy", "busy-subscriber"))
                            && values(load, "locks", "lock").contains("busy"));
            assertThat(report.at("/groups/0/writesPerSecond").asDouble()).isPositive();
            assertThat(values(report, "readKeys", "key")).doesNotContain("written");
            assertThat(values(report, "queues", "queue")).doesNotContain("busy-topic");

            cluster.pause("n2");
            try {
                assertThat(api.get("n1", "/cluster/load").path("missing").toString())
                        .contains("{\"node\":\"n2\",\"reason\":\"NO_ANSWER\"}");
            } finally {
                cluster.resume("n2");
            }
        }
    }

    private static List<String> values(JsonNode report, String list, String field) {
        return report.path(list).findValuesAsString(field);
    }
}

package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the charts and the totals, which come from the history that the nodes keep. */
class ConsoleChartsIT extends ConsoleScenario {

    /** Only this many of the oldest queues, and of the oldest caches, have a history. */
    private static final int SERIES_MAX = 100;

    @Test
    void chartsOpenWithTheHistoryOfAllShards() {
        List.of("queue", "cache").forEach(this::makeRoomForASeries);
        api.put("/queues/.ui", "{shards: 3}");
        var messages = IntStream.range(0, 42).mapToObj(index -> Map.of("body", 1, "group", "g" + index));
        api.post("/queues/.ui/messages/batch", Map.of("messages", messages.toList()));
        api.put("/caches/.ui", "{}");
        api.put("/caches/.ui/entries/k", "1");
        Eventually.until(
                Duration.ofMillis(250),
                () -> latest("/queues/.ui", "messagesReady") == 42 && latest("/caches/.ui", "cacheEntries") == 1,
                () -> "no sample has the content");

        console.open("queues/.ui", "ready 42");
        assertThat(page.locator("figure .area").count()).isGreaterThanOrEqualTo(3);

        console.open("cluster", "Messages ready");
        var total = Pattern.compile("Messages ready\\s+([\\d,]+)")
                .matcher(console.main().innerText())
                .results()
                .findFirst()
                .orElseThrow();
        assertThat(Long.parseLong(total.group(1).replace(",", ""))).isGreaterThanOrEqualTo(42);
        assertThat(page.locator("h1")).hasText(api.get("/cluster").path("name").asString());
    }

    private void makeRoomForASeries(String kind) {
        var list = kind + 's';
        api.get('/' + list + "?limit=500")
                .path(list)
                .valueStream()
                .skip(SERIES_MAX - 1)
                .forEach(one -> api.send(
                        "DELETE", '/' + list + '/' + encode(one.path(kind).asString()), ""));
    }

    private long latest(String resource, String series) {
        var samples = api.get(resource + "/history").path("series").path(series);
        return samples.path(samples.size() - 1).asLong(-1);
    }
}

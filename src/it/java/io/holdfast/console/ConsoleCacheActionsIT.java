package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Manages caches and their entries through the console, and checks the results through the API. */
class ConsoleCacheActionsIT extends ConsoleScenario {

    private static final String CACHE = "/caches/.ui";
    private static final String BATCH_PUT = CACHE + "/entries/batch-put";

    @Test
    void cacheAndItsEntriesAreCreatedChangedAndDeleted() {
        console.open("caches");
        console.click("Create cache");
        console.submit(Map.of("name", ".ui", "jitter", "10"), "Create", ".ui was created.");
        console.click("Edit settings");
        console.submit(Map.of("ttl", "1h"), "Save", "were saved.");
        assertThat(api.get(CACHE).toString()).contains("\"ttlMillis\":3600000", "\"jitterPercent\":10");

        console.field("lookup").fill("a/b?");
        console.click("Look up");
        console.await("There is no such entry");
        console.click("Write entry");
        console.submit(Map.of("value", "1"), "Write", "a/b? was written");
        console.click("Replace value");
        console.submit(Map.of("value", "2"), "Replace", "a/b? was written");
        assertThat(console.dialog()).isHidden();

        console.open("caches/.ui", "a/b?");
        console.click("Write entry");
        console.submit(Map.of("key", "a/b?", "value", "3"), "Write", "a/b? already exists.");
        console.click("Cancel");
        assertThat(api.get(CACHE + "/entries/a%2Fb%3F").asInt()).isEqualTo(2);

        console.click("Delete");
        console.submit(Map.of(), "Delete entry", "No entries.");
        console.click("Delete cache");
        console.submit(Map.of("confirmed", ".ui"), "Delete cache", ".ui was deleted.");
        assertThat(api.get("/caches?prefix=.ui").path("caches")).isEmpty();
    }

    @Test
    void replacedValueKeepsItsTagsAndLifetime() {
        api.put(CACHE, "{ttl: '1d'}");
        api.post(BATCH_PUT, """
                {items: [{key: 'offer', value: 1, ttl: '1h', staleIfError: '5m', tags: ['sale', 'a, b']},
                         {key: 'lasting', value: 1, ttl: '0s'}]}""");

        for (var key : List.of("lasting", "offer")) {
            console.open("caches/.ui/" + key);
            console.click("Replace value");
            console.submit(Map.of("value", "2"), "Replace", key + " was written");
        }

        console.await("a, b");
        var offer = api.get(CACHE + "/entries/offer/line");
        assertThat(offer.path("tags")).extracting(JsonNode::asString).containsExactlyInAnyOrder("sale", "a, b");
        assertThat(offer.path("freshMillis").asLong()).isBetween(3_000_000L, 3_700_000L);
        assertThat(offer.path("staleIfErrorMillis").asLong()).isEqualTo(300_000);
        assertThat(api.get(CACHE + "/entries/lasting/line").hasNonNull("freshMillis"))
                .isFalse();
    }

    @Test
    void entriesAreDeletedByPrefix() {
        api.put(CACHE, "{}");
        api.post(BATCH_PUT, "{items: [{key: 'a.1', value: 1}, {key: 'a.2', value: 1}, {key: 'b', value: 1}]}");
        console.open("caches/.ui?prefix=a.");

        console.click("Delete by prefix");
        console.submit(Map.of("confirmed", ".ui"), "Delete entries", "2 entries deleted.");

        assertThat(api.get(CACHE + "/entries").findValuesAsString("key")).containsExactly("b");
    }

    @Test
    void loadedValueIsHiddenWhenItsVersionChanges() {
        api.put(CACHE, "{}");
        api.put(CACHE + "/entries/k", "'first'");
        console.open("caches/.ui/k");
        console.click("Load value");
        console.await("\"first\"");

        api.put(CACHE + "/entries/k", "'second'");

        console.await("Load value");
        console.awaitAbsent("\"first\"");
    }

    @Test
    void watchedValuesFollowChanges() {
        api.put(CACHE, "{eviction: 'none'}");
        console.open("caches/.ui?values=true", "never evicted");

        api.put(CACHE + "/entries/currency", "'EUR'");

        console.await("\"EUR\"");
    }

    @Test
    void cacheWithClientCopiesListsItsClients() {
        api.put(CACHE, "{clientCopies: true}");
        var readers = new AtomicInteger();
        // A lease that is not polled ends soon, so one is opened for each refresh.
        page.route(Pattern.compile("/api/v1/.*clients"), route -> {
            api.send("POST", "/cache-clients/reader-" + readers.incrementAndGet() + "/leases", "");
            route.fallback();
        });

        console.open("caches/.ui", "Clients that keep copies", "reader-");
    }

    @Test
    void sortAndSearchReachBeyondTheFirstPage() {
        api.put(CACHE, "{}");
        var items = IntStream.range(0, 600)
                .mapToObj(index -> Map.of("key", "user-" + (1000 + index), "value", "x".repeat(1 + index)));
        api.post(BATCH_PUT, Map.of("items", items.toList()));
        var keys = page.locator("td[data-head=Key]");
        console.open("caches/.ui", "Next page");

        console.click("Size");
        assertThat(keys)
                .hasText(IntStream.range(0, 100)
                        .mapToObj(index -> "user-" + (1599 - index))
                        .toArray(String[]::new));

        console.field("search").fill("99 SER");
        assertThat(keys)
                .hasText(new String[] {"user-1599", "user-1499", "user-1399", "user-1299", "user-1199", "user-1099"});
    }
}

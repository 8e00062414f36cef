package io.holdfast.cache.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Eventually;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.ReplicaDataGroups;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

/** Boundary cases of cache requests: each either succeeds or is refused with a non-retryable status. */
@EdgeTest
class CacheEdgeCasesTest {

    private final String cache = "/api/v1/caches/" + UUID.randomUUID();
    private final String entry = cache + "/entries/k";
    private final Http http;

    CacheEdgeCasesTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        http = new Http(port);
    }

    private List<String> keys(String query) {
        return http.get(cache + "/entries" + query).json().findValuesAsString("key");
    }

    @Test
    void aFillLeaseDoesNotOutliveItsCache() {
        http.put(cache, "{}");
        var lease = http.get(entry, "Prefer", "wait=1").header("Fill-Lease");
        http.put(entry, "\"newer\"");
        http.delete(cache);
        http.put(cache, "{}");

        assertThat(http.put(entry, "\"stale\"", "Fill-Lease", lease).code()).isEqualTo("fill-lease-void");
        var next = http.get(entry, "Prefer", "wait=1").header("Fill-Lease");
        assertThat(http.put(entry, "\"fresh\"", "Fill-Lease", next).status()).isEqualTo(201);
    }

    @Test
    void aValueLargerThanTheCacheIsRefusedAndEvictsNothing() {
        http.put(cache, "{\"maxBytes\":3000}");
        http.put(entry, "1");
        var large = '"' + "x".repeat(2_000) + '"';

        assertThat(http.put(cache + "/entries/large", large).detail()).contains("maxBytes");
        assertThat(http.post(cache + "/entries/batch-put", "{\"items\":[{\"key\":\"large\",\"value\":" + large + "}]}")
                        .json()
                        .findValuesAsString("status"))
                .containsExactly("413");
        assertThat(keys("")).containsExactly("k");
    }

    @Test
    void evictionAndCopiesAcceptOnlyTheirKeywords() {
        var defaults = http.put(cache, "{}").json();
        http.put(cache, "{\"eviction\":\"written\",\"copies\":\"leader-region\"}");

        assertThat(http.put(cache, "{\"eviction\":\"lru\"}").detail()).contains("use, written");
        assertThat(http.put(cache, "{\"copies\":\"eu\"}").detail()).contains("all, leader-region");
        assertThat(List.of(defaults, http.get(cache).json()))
                .map(json -> json.path("eviction").asString() + " "
                        + json.path("copies").asString())
                .containsExactly("use all", "written leader-region");
    }

    @Test
    void loweringTheSizeLimitTriggersEviction() {
        http.put(cache, "{}");
        IntStream.range(0, 60).forEach(i -> http.put(entry + i, "1"));

        http.put(cache, "{\"maxBytes\":3000}");

        Eventually.until(() -> http.get(cache + "/stats").json().path("bytes").asLong() <= 3_000);
    }

    @Test
    void theLongestTagsCanBeReadBack() {
        http.put(cache, "{}");
        var tags = IntStream.range(10, 42)
                .mapToObj(i -> "\"" + "\u00fc".repeat(124) + " " + i + "\"")
                .collect(Collectors.joining(","));
        http.post(cache + "/entries/batch-put", "{\"items\":[{\"key\":\"k\",\"value\":1,\"tags\":[" + tags + "]}]}");

        assertThat(http.get(entry).status()).isEqualTo(200);
    }

    @Test
    void staleCounterRestartsWithTheNewTtlAndTags(@Autowired ReplicaDataGroups groups) {
        http.put(cache, "{\"staleWhileRevalidate\":\"1h\"}");
        http.post(entry + "/increment?ttl=10s", "{}");
        pass(groups, Duration.ofSeconds(11));

        assertThat(http.post(entry + "/increment?ttl=1m", "{}", "Cache-Tag", "limits")
                        .string("value"))
                .isEqualTo("1");
        assertThat(http.post(entry + "/increment", "{}").string("value")).isEqualTo("2");
        assertThat(http.get(entry).header("Cache-Status")).doesNotContain("stale");
        assertThat(http.get(entry).header("Cache-Tag")).isEqualTo("limits");
    }

    @Test
    void touchChangesOnlyTheLifetimeOfAFreshEntry(@Autowired ReplicaDataGroups groups) {
        http.put(cache, "{\"staleWhileRevalidate\":\"1h\"}");
        assertThat(http.post(entry + "/touch?ttl=1m", "").string("code")).isEqualTo("entry-unknown");
        var version = http.put(entry + "?ttl=10s", "[1]", "Cache-Tag", "limits").header("ETag");

        var touched = http.post(entry + "/touch?ttl=1m", "");
        pass(groups, Duration.ofSeconds(11));

        var read = http.get(entry);
        assertThat(touched.status()).isEqualTo(204);
        assertThat(read.header("ETag")).isEqualTo(touched.header("ETag")).isNotEqualTo(version);
        assertThat(read.header("Cache-Status")).doesNotContain("stale");
        assertThat(read.header("Cache-Tag")).isEqualTo("limits");
        assertThat(read.text()).isEqualTo("[1]");
        assertThat(http.post(entry + "/touch", "", "If-Match", version).status())
                .isEqualTo(412);

        pass(groups, Duration.ofMinutes(1));

        assertThat(http.post(entry + "/touch?ttl=1m", "").string("code")).isEqualTo("entry-unknown");
        assertThat(http.get(entry).header("Cache-Status")).contains("stale");
    }

    private static void pass(ReplicaDataGroups groups, Duration time) {
        IntStream.range(0, groups.count())
                .forEach(number -> groups.group(number).pass(time));
    }

    @Test
    void aBadItemDoesNotFailTheOthers() {
        http.put(cache, "{}");

        var written = http.post(cache + "/entries/batch-put", """
        {"items":[{"key":"a","value":1},{"key":"a","value":2},{"key":"\\ud83d","value":3},{"key":"b","value":["\\ud83d"]},
                  {"key":"c","value":1,"absent":true},{"key":"d","value":1,"tags":["\\ud83d"]},{"key":"e","value":4}]}""");

        assertThat(written.json().findValuesAsString("status"))
                .as(written.text())
                .containsExactly("201", "400", "400", "400", "400", "400", "201");
        assertThat(written.text()).doesNotContainIgnoringCase("ud83d\"");
        assertThat(keys("")).containsExactly("a", "e");
        assertThat(http.put(entry + "?absent=true", "1").status()).isEqualTo(400);
    }

    @Test
    void keysAreListedByPrefixInPages() {
        http.put(cache, "{}");
        Stream.of("a", "b", "b1", "b2", "b3", "c").forEach(key -> http.put(cache + "/entries/" + key, "1"));

        var listed = new ArrayList<String>();
        var cursor = "";
        do {
            var page = http.get(cache + "/entries?prefix=b&limit=1&cursor=" + cursor);
            listed.addAll(page.json().findValuesAsString("key"));
            cursor = page.string("cursor");
        } while (cursor != null);

        assertThat(listed).containsExactly("b", "b1", "b2", "b3");
        assertThat(keys("?prefix=bb")).isEmpty();
    }

    @Test
    void eventIdForADifferentGroupCountReturns410() {
        http.put(cache, "{}");

        assertThat(http.get(cache + "/events?since=1-0.2-0").status()).isEqualTo(410);
    }
}

package io.holdfast.cache.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Eventually;
import io.holdfast.web.Http;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.ArrayList;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of batches, increments, patches, purges and caches themselves that need only the HTTP port of a node. */
abstract class BatchApiContract {

    private static final AtomicInteger CACHES = new AtomicInteger();

    private final HitSource source;
    final Http http;
    final ElapsedTime elapsed = new ElapsedTime();
    final String name = "many-" + CACHES.incrementAndGet();
    final String cache = "/api/v1/caches/" + name;

    BatchApiContract(int port, HitSource source) {
        this.source = source;
        http = new Http(port);
    }

    @BeforeEach
    void create() {
        http.put(cache, "{}");
    }

    Http.Answer patch(String key, String patch, String... headers) {
        return http.send(http.request(cache + "/entries/" + key, headers)
                .header("Content-Type", "application/merge-patch+json")
                .method("PATCH", BodyPublishers.ofString(patch)));
    }

    @Test
    void eachBatchItemHasItsOwnResult() {
        http.put(cache + "/entries/a", "1");

        var answer = http.post(cache + "/entries/batch-put", """
                {"items": [{"key": "a", "value": {"price": 1.5}}, {"key": "b", "value": "AP8=", "valueEncoding": "base64"},
                 {"key": "c", "value": "text", "ifMatch": "77"}, {"key": "d", "absent": true}]}""");
        var read = http.post(cache + "/entries/batch-get", """
                {"keys": ["a", "b", "c", "d"]}""");

        assertThat(answer.json().findValuesAsString("status")).containsExactly("200", "201", "412", "201");
        assertThat(read.text()).contains("\"value\":{\"price\":1.5}");
        assertThat(read.json().at("/items/1/value").asString()).isEqualTo("AP8=");
        assertThat(read.json().at("/items/1/valueEncoding").asString()).isEqualTo("base64");
        assertThat(read.json().at("/items/2/code").asString()).isEqualTo("entry-unknown");
        assertThat(read.json().at("/items/3/code").asString()).isEqualTo("entry-absent");
    }

    /** Numbers keep all their digits, which a double would lose. */
    @Test
    void numbersInABatchKeepTheirPrecision() {
        var value = "{\"price\":1.10,\"long\":12345678901234567890.123456789012345,\"large\":1E+400}";

        http.post(cache + "/entries/batch-put", "{\"items\": [{\"key\": \"a\", \"value\": " + value + "}]}");

        assertThat(http.get(cache + "/entries/a").text()).isEqualTo(value);
        assertThat(http.post(cache + "/entries/batch-get", "{\"keys\": [\"a\"]}")
                        .text())
                .contains("\"value\":" + value);
    }

    @Test
    void atomicBatchIsAllOrNothing() {
        var refused = http.post(cache + "/entries/batch-put", """
                {"atomic": true, "items": [{"key": "{a}x", "value": 1}, {"key": "{a}y", "value": 2, "ifMatch": "7"}]}""");
        var nothing = http.get(cache + "/entries/%7Ba%7Dx");
        var done = http.post(cache + "/entries/batch-put", """
                {"atomic": true, "items": [{"key": "{a}x", "value": 1}, {"key": "{a}y", "value": 2}]}""");

        assertThat(refused.json().findValuesAsString("status")).containsExactly("424", "412");
        assertThat(nothing.status()).isEqualTo(404);
        assertThat(done.json().at("/items/0/version").asString())
                .isEqualTo(done.json().at("/items/1/version").asString());
    }

    /** The access rules are those of a single write: only permitted principals may write. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void batchEvictsEntriesWhenTheCacheIsFull(boolean atomic) {
        var large = new byte[1 << 20];
        new Random(7).nextBytes(large);
        for (int i = 0; i < 6; i++) {
            http.send(http.request(cache + "/entries/%7Ba%7D" + i).PUT(BodyPublishers.ofByteArray(large)));
        }
        http.put(cache, "{\"maxBytes\": 3000}");

        var answer = http.post(cache + "/entries/batch-put", """
                {"atomic": %s, "items": [{"key": "{a}x", "value": 1}, {"key": "{a}y", "value": 2}]}""".formatted(atomic));

        assertThat(answer.json().findValuesAsString("status")).containsExactly("201", "201");
        assertThat(http.get(cache + "/entries/%7Ba%7Dy").text()).isEqualTo("2");
    }

    @Test
    void atomicBatchAcrossGroupsIsRefused() {
        var refused = http.post(cache + "/entries/batch-delete", """
                {"atomic": true, "items": [{"key": "a"}, {"key": "b"}, {"key": "c"}, {"key": "d"}, {"key": "e"}]}""");

        assertThat(refused.status()).isEqualTo(422);
        assertThat(refused.code()).isEqualTo("keys-apart");
    }

    @Test
    void batchRetriedWithTheSameIdempotencyKeyIsAppliedOnce() {
        var body = """
                {"items": [{"key": "a", "value": 1}, {"key": "b", "value": 2}]}""";

        var first = http.post(cache + "/entries/batch-put", body, "Idempotency-Key", "batch-" + cache);
        var again = http.post(cache + "/entries/batch-put", body, "Idempotency-Key", "batch-" + cache);

        assertThat(again.text()).isEqualTo(first.text());
        assertThat(again.header("Idempotency-Replayed")).isEqualTo("true");
    }

    @Test
    void newCountersTriggerEviction() {
        http.put(cache, "{\"maxBytes\": 3000}");

        for (int i = 0; i < 20; i++) {
            http.post(cache + "/entries/%7Ba%7D" + i + "/increment", "{}");
        }

        Eventually.until(
                () -> http.get(cache + "/entries").json().required("keys").size() <= 5, "too few evictions");
    }

    /** The other items are written, unless the batch is atomic. */
    @Test
    void invalidItemIsRefusedIndividuallyWithAReason() {
        var items = """
                {"atomic": %s, "items": [{"key": "{a}1", "value": 1}, {"key": "..", "value": 1}, {"value": 1},
                 {"key": "{a}2", "value": 1, "ttl": "soon"}, {"key": "{a}3", "value": 1, "tags": ["a\\nb"]},
                 {"key": "{a}4"}, {"key": "{a}5", "value": "%%", "valueEncoding": "base64"},
                 {"key": "{a}6", "value": 1, "ifMatch": "x"}, {"key": "{a}7", "value": 1}]}""";

        var atomic = http.post(cache + "/entries/batch-put", items.formatted(true));
        var nothing = http.get(cache + "/entries").json().path("keys");
        var answer = http.post(cache + "/entries/batch-put", items.formatted(false));

        assertThat(atomic.json().findValuesAsString("status"))
                .containsExactly("424", "400", "400", "400", "400", "400", "400", "400", "424");
        assertThat(nothing).isEmpty();
        assertThat(answer.json().findValuesAsString("status"))
                .containsExactly("201", "400", "400", "400", "400", "400", "400", "400", "201");
        assertThat(answer.json().findValuesAsString("key"))
                .containsExactly("{a}1", "..", "", "{a}2", "{a}3", "{a}4", "{a}5", "{a}6", "{a}7");
        assertThat(answer.json().findValuesAsString("code")).containsOnly("bad-request");
        assertThat(answer.json().findValuesAsString("detail"))
                .satisfiesExactly(
                        detail -> assertThat(detail).contains("paths"),
                        detail -> assertThat(detail).contains("\"key\""),
                        detail -> assertThat(detail).contains("\"ttl\""),
                        detail -> assertThat(detail).contains("a tag"),
                        detail -> assertThat(detail).contains("\"value\""),
                        detail -> assertThat(detail).contains("base64"),
                        detail -> assertThat(detail).contains("If-Match"));
    }

    @Test
    void invalidKeyIsRefusedIndividuallyInReadsAndDeletes() {
        http.put(cache + "/entries/a", "1");

        var read = http.post(cache + "/entries/batch-get", "{\"keys\": [\"..\", \"a\"]}");
        var deleted = http.post(cache + "/entries/batch-delete", "{\"items\": [{\"key\": \"\"}, {\"key\": \"a\"}]}");

        assertThat(read.json().findValuesAsString("status")).containsExactly("400", "200");
        assertThat(deleted.json().findValuesAsString("status")).containsExactly("400", "204");
    }

    @Test
    void duplicateKeyInABatchIsRefused() {
        var refused = http.post(cache + "/entries/batch-delete", """
                {"items": [{"key": "a"}, {"key": "a"}]}""");

        assertThat(refused.json().findValuesAsString("status")).containsExactly("204", "400");
    }

    /** The duplicate is detected even if the batch is large enough to be split. */
    @Test
    void duplicateKeyInALargeBatchIsRefused() {
        var large = "x".repeat(700_000);
        var items = Stream.of("a", "{a}b", "{a}c", "a")
                .map(key -> "{\"key\": \"%s\", \"value\": \"%s\"}".formatted(key, large))
                .collect(Collectors.joining(","));

        var refused = http.post(cache + "/entries/batch-put", "{\"items\": [" + items + "]}");

        assertThat(refused.json().findValuesAsString("status")).containsExactly("201", "201", "201", "400");
        assertThat(refused.text()).contains("send each key once");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "entries/batch-get|{\"keys\": [null]}",
                "entries/batch-put|{\"items\": [null]}",
                "entries/batch-delete|{\"items\": [null]}",
                "purge|{\"tags\": [null]}"
            })
    void missingListElementIsReported(String path, String body) {
        var refused = http.post(cache + "/" + path, body);

        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.detail()).contains("[]\" is missing");
    }

    @Test
    void entriesBeyondTheResponseLimitAreNotRead() {
        var large = "x".repeat(1 << 20);
        var keys = IntStream.range(0, 20).mapToObj(i -> "key" + i).toList();
        keys.forEach(key -> http.send(http.request(cache + "/entries/" + key).PUT(BodyPublishers.ofString(large))));

        var read = http.post(cache + "/entries/batch-get", "{\"keys\": [\"" + String.join("\", \"", keys) + "\"]}");

        var statuses = read.json().findValuesAsString("status");
        assertThat(statuses.subList(0, 4)).containsOnly("200");
        assertThat(statuses.subList(4, 20)).hasSize(16).containsOnly("413");
        assertThat(source.hits(http.get(cache + "/stats").json())).isBetween(5, 16);
    }

    /** Escapes make the second response larger than the memory that is reserved for it. */
    @ParameterizedTest
    @ValueSource(ints = {'x', 1})
    void largeResponseHasTheWholeValue(int character) {
        var value = Character.toString(character).repeat(100_000);
        http.send(http.request(cache + "/entries/a").PUT(BodyPublishers.ofString(value)));

        var read = http.post(cache + "/entries/batch-get", "{\"keys\": [\"a\"]}");

        assertThat(read.json().at("/items/0/value").asString()).isEqualTo(value);
    }

    @Test
    void incrementHonoursPreconditions() {
        var path = cache + "/entries/hits/increment";

        var first = http.post(path, "{}", "If-None-Match", "*");
        var second = http.post(path, "{}", "If-None-Match", "*");
        var third = http.post(path, "{}", "If-Match", first.header("ETag"));

        assertThat(first.string("value")).isEqualTo("1");
        assertThat(second.status()).isEqualTo(412);
        assertThat(third.string("value")).isEqualTo("2");
    }

    @Test
    void countersAreIncrementedInPlace() {
        var first = http.post(cache + "/entries/hits/increment", "{\"by\": 5}");
        var second = http.send(http.request(cache + "/entries/hits/increment").POST(BodyPublishers.noBody()));
        var less = http.post(cache + "/entries/hits/increment", "{\"by\": -10}");

        assertThat(first.string("value")).isEqualTo("5");
        assertThat(second.string("value")).isEqualTo("6");
        assertThat(less.string("value")).isEqualTo("-4");
        assertThat(http.get(cache + "/entries/hits").text()).isEqualTo("-4");
    }

    @Test
    void patchChangesOnlyTheGivenFields() {
        http.put(
                cache + "/entries/alice",
                "{\"name\": \"Alice\", \"price\": 1.10, \"mail\": {\"home\": \"a\", \"work\": \"b\"}}",
                "Cache-Control",
                "max-age=60",
                "Cache-Tag",
                "people");

        var patched = patch("alice", "{\"mail\": {\"home\": null}, \"age\": 7}");

        var read = http.get(cache + "/entries/alice");
        assertThat(patched.status()).isEqualTo(204);
        assertThat(read.text()).isEqualTo("{\"name\":\"Alice\",\"price\":1.10,\"mail\":{\"work\":\"b\"},\"age\":7}");
        assertThat(read.header("Cache-Tag")).isEqualTo("people");
        elapsed.assertHit(read, 60, source.detail());
    }

    @Test
    void nonJsonEntryCannotBePatched() {
        http.send(http.request(cache + "/entries/text")
                .header("Content-Type", "text/plain")
                .PUT(BodyPublishers.ofString("hello {")));

        assertThat(patch("text", "{}").code()).isEqualTo("not-json");
        assertThat(patch("nobody", "{}").code()).isEqualTo("entry-unknown");
        http.put(cache + "/entries/json", "{}");
        assertThat(patch("json", "{").status()).isEqualTo(400);
    }

    @Test
    void conditionalPatchIsNotRetried() {
        http.put(cache + "/entries/alice", "{}");

        assertThat(patch("alice", "{\"a\": 1}", "If-Match", "\"7777777777\"").status())
                .isEqualTo(412);
    }

    @Test
    void retriedPatchReplaysItsResponseAfterTheEntryChanged() {
        http.put(cache + "/entries/alice", "{}");
        var first = patch("alice", "{\"a\": 1}", "Idempotency-Key", "patch-" + cache);
        http.delete(cache + "/entries/alice");

        var again = patch("alice", "{\"a\": 1}", "Idempotency-Key", "patch-" + cache);

        assertThat(first.status()).isEqualTo(204);
        assertThat(again.status()).as(again.text()).isEqualTo(204);
        assertThat(again.header("Idempotency-Replayed")).isEqualTo("true");
        assertThat(again.header("ETag")).isEqualTo(first.header("ETag"));
        assertThat(http.get(cache + "/entries/alice").status()).isEqualTo(404);
    }

    @Test
    void patchOfAMissingEntrySucceedsOnceItExists() {
        var first = patch("alice", "{\"a\": 1}", "Idempotency-Key", "late-" + cache);
        http.put(cache + "/entries/alice", "{}");

        var again = patch("alice", "{\"a\": 1}", "Idempotency-Key", "late-" + cache);

        assertThat(first.status()).isEqualTo(404);
        assertThat(again.status()).isEqualTo(204);
        assertThat(http.get(cache + "/entries/alice").text()).isEqualTo("{\"a\":1}");
    }

    @Test
    void purgeRemovesTaggedEntries() {
        http.put(cache + "/entries/a", "1", "Cache-Tag", "people");
        http.put(cache + "/entries/b", "1", "Cache-Tag", "things");

        var purged = http.post(cache + "/purge", "{\"tags\": [\"people\"]}");

        assertThat(purged.string("mode")).isEqualTo("hard");
        assertThat(http.get(cache + "/entries/a").status()).isEqualTo(404);
        assertThat(http.get(cache + "/entries/b").status()).isEqualTo(200);
    }

    @Test
    void softPurgeMakesEntriesStale() {
        http.put(cache + "/entries/a", "1", "Cache-Tag", "people", "Cache-Control", "stale-while-revalidate=60");

        http.post(cache + "/tags/people/purge?mode=soft", "");

        assertThat(http.get(cache + "/entries/a").header("Cache-Status")).contains("detail=stale");
        assertThat(http.post(cache + "/tags/people/purge?mode=fluffy", "").status())
                .isEqualTo(400);
    }

    @Test
    void aClearEmptiesTheCache() {
        for (int i = 0; i < 10; i++) {
            http.put(cache + "/entries/key" + i, "1");
        }

        http.post(cache + "/clear", "");

        assertThat(http.get(cache + "/entries").json().path("keys").size()).isZero();
        assertThat(http.get(cache + "/stats").json().at("/counts/clears").asInt())
                .isOne();
    }

    @Test
    void keyListIsPaginatedAcrossAllGroups() {
        for (int i = 0; i < 25; i++) {
            http.put(cache + "/entries/key" + (char) ('a' + i), "1");
        }
        var keys = new ArrayList<String>();
        String cursor = "";
        while (cursor != null) {
            var page = http.get(cache + "/entries?limit=4" + (cursor.isEmpty() ? "" : "&cursor=" + cursor))
                    .json();
            page.path("keys").forEach(key -> keys.add(key.path("key").asString()));
            cursor = page.path("cursor").asString(null);
        }

        assertThat(keys).hasSize(25).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void statsCountHitsAndMissesSeparately() {
        http.put(cache + "/entries/a", "1");
        http.get(cache + "/entries/a");
        http.get(cache + "/entries/a");
        http.get(cache + "/entries/b");

        var stats = http.get(cache + "/stats").json();

        assertThat(source.hits(stats)).isEqualTo(2);
        assertThat(stats.at("/gets/miss").asInt()).isOne();
        assertThat(stats.path("hitRatio").asDouble()).isBetween(0.66, 0.67);
        assertThat(stats.path("entries").asInt()).isOne();
        assertThat(stats.path("groups").size()).isEqualTo(3);
    }

    @Test
    void batchReadCountsEachKeyAsOneRead() {
        http.put(cache + "/entries/a", "1");
        http.put(cache + "/entries/b?absent=true", "");

        http.post(cache + "/entries/batch-get", "{\"keys\": [\"a\", \"b\", \"c\", \"d\"]}");

        var stats = http.get(cache + "/stats").json();
        assertThat(source.hits(stats)).isOne();
        assertThat(stats.at("/gets/negative").asInt()).isOne();
        assertThat(stats.at("/gets/miss").asInt()).isEqualTo(2);
    }

    @Test
    void aCacheIsCreatedChangedAndDeleted() {
        var again = http.put(cache, "{}", "If-None-Match", "*");
        var changed = http.put(cache, "{\"ttl\": \"1m\"}");
        var behind = http.put(cache, "{\"backing\": \"redis\"}");
        http.put(cache + "/entries/a", "1");
        var deleted = http.delete(cache);
        var gone = http.get(cache + "/entries/a");
        http.put(cache, "{}");

        assertThat(again.code()).isEqualTo("version-differs");
        assertThat(changed.status()).isEqualTo(200);
        assertThat(behind.status()).isEqualTo(422);
        assertThat(behind.code()).isEqualTo("no-backing-store");
        assertThat(deleted.string("state")).isEqualTo("DELETED");
        assertThat(deleted.json().path("pendingGroups").size()).isZero();
        assertThat(gone.code()).isEqualTo("cache-unknown");
        assertThat(http.get(cache + "/entries/a").code()).isEqualTo("entry-unknown");
    }
}

package io.holdfast.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.json.JsonMapper;

/** In every batch operation, an item with an invalid value fails alone, and a full batch fits the body limit. */
@EdgeTest
class EveryBatchTest {

    /** A Cyrillic letter as an encoder that escapes everything writes it. */
    private static final String LETTER = "\\u0436";

    private static final String HALF_SURROGATE = "\\ud83d";

    /**
     * JSON is written with single quotes.
     *
     * @param item makes a valid item with long texts
     * @param invalid makes items with an invalid value
     * @param results the field of the response that has a result for each item
     */
    private record Batch(
            String path,
            String field,
            int max,
            IntFunction<String> item,
            Supplier<List<String>> invalid,
            String results) {}

    private final String name = UUID.randomUUID().toString();
    private final Http http;

    EveryBatchTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        http = new Http(port);
    }

    private Http.Answer post(String path, String json) {
        return http.post("/api/v1/" + path.replaceAll("\\{\\w+}", name), json.replace('\'', '"'));
    }

    private String receipt() {
        return post("queues/{queue}/receive", "{}")
                .json()
                .at("/messages/0/receipt")
                .asString();
    }

    /** Later batches use the messages and entries of earlier ones. */
    private List<Batch> batches(String session) {
        IntFunction<String> message =
                i -> "{'text':'%s','deduplicationId':'%s'}".formatted(LETTER.repeat(1_000), UUID.randomUUID());
        Supplier<List<String>> badMessages =
                () -> List.of("{'body':1,'delay':'soon'}", "{'text':'" + HALF_SURROGATE + "'}");
        IntFunction<String> key = i -> "'" + LETTER.repeat(250) + i + "'";
        var badKeys = List.of("''", "'" + HALF_SURROGATE + "'");
        var acquire = "{'lock':'%s','acquire':{'session':'" + session + "','owner':'%s'}}";
        var fail = "{'receipt':'%s','delay':'%s','reason':'%s'}";
        var entries = "caches/{cache}/entries/batch-";
        return List.of(
                new Batch("queues/{queue}/messages/batch", "messages", 100, message, badMessages, "messages"),
                new Batch("topics/{topic}/messages/batch", "messages", 100, message, badMessages, "messages"),
                new Batch(
                        "queues/{queue}/settle",
                        "fails",
                        100,
                        _ -> fail.formatted(receipt(), "1h", LETTER.repeat(255) + "😀".repeat(50)),
                        () -> List.of(
                                fail.formatted(receipt(), "soon", ""),
                                fail.formatted(receipt(), "1h", HALF_SURROGATE),
                                fail.formatted(HALF_SURROGATE, "1h", ""),
                                "{}"),
                        "outcomes"),
                new Batch(
                        "locks/batch",
                        "operations",
                        256,
                        i -> acquire.formatted(name + LETTER.repeat(105) + i, LETTER.repeat(120)),
                        () -> List.of(
                                acquire.formatted("", "o"),
                                acquire.formatted(HALF_SURROGATE, "o"),
                                acquire.formatted(name, HALF_SURROGATE)),
                        "results"),
                new Batch(
                        entries + "put",
                        "items",
                        1_000,
                        i -> "{'key':" + key.apply(i) + ",'value':1}",
                        () -> badKeys.stream()
                                .map("{'key':%s,'value':1}"::formatted)
                                .toList(),
                        "items"),
                new Batch(entries + "get", "keys", 1_000, key, () -> badKeys, "items"),
                new Batch(
                        entries + "delete",
                        "items",
                        1_000,
                        i -> "{'key':" + key.apply(i) + "}",
                        () -> badKeys.stream().map("{'key':%s}"::formatted).toList(),
                        "items"));
    }

    @TestFactory
    Stream<DynamicTest> invalidItemsOfAFullBatchFailAlone() {
        http.put("/api/v1/queues/" + name, "{\"topic\":\"" + name + "\",\"visibility\":\"1h\"}");
        http.put("/api/v1/caches/" + name, "{}");
        var session = post("sessions", "{'ttl':'5m'}").string("session");
        return batches(session).stream()
                .map(batch -> DynamicTest.dynamicTest(batch.path(), () -> check(batch)))
                .onClose(() -> http.delete("/api/v1/sessions/" + session));
    }

    private void check(Batch batch) {
        var invalid = batch.invalid().get();
        var items = Stream.concat(
                        invalid.stream(),
                        IntStream.range(invalid.size(), batch.max()).mapToObj(batch.item()))
                .toList();

        var poll = batch.path().equals("locks/batch") ? "'poll':'0s'," : "";

        var answer = post(batch.path(), "{" + poll + "'" + batch.field() + "':" + items + "}");

        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        var results = answer.json()
                .path(batch.results())
                .valueStream()
                .map(result -> result.path(result.has("outcome") ? "outcome" : "status")
                        .asString())
                .toList();
        assertThat(results).hasSize(batch.max());
        assertThat(results.subList(0, invalid.size())).isSubsetOf("400", "invalid");
        assertThat(results.subList(invalid.size(), batch.max())).isSubsetOf("200", "201", "204", "done");
    }

    @Test
    void everyBatchOperationIsCovered() {
        var paths = JsonMapper.shared()
                .readTree(Path.of("docs/openapi.json"))
                .path("paths")
                .propertyNames();

        assertThat(paths)
                .filteredOn(path -> path.matches(".*/(batch[^/]*|settle)"))
                .containsExactlyInAnyOrderElementsOf(batches("").stream()
                        .map(batch -> "/api/v1/" + batch.path())
                        .toList());
    }
}

package io.holdfast.client;

import static io.holdfast.client.Waits.eventually;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertThrowsExactly;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.client.FakeNode.Answer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the conformance suite does not cover: batches, and the limit. */
class PendingDeletionsTest extends FakeNodeFixture {

    private final Set<String> refused = ConcurrentHashMap.newKeySet();
    private final Set<String> deleted = ConcurrentHashMap.newKeySet();
    private SharedCache cache;

    @BeforeEach
    void answerBatches() {
        cache = holdfast.cache("c");
        node.on("/entries/a", _ -> Answer.problem(404, "entry-unknown"));
        node.on("/entries/b", _ -> Answer.problem(404, "entry-unknown"));
        node.on("/batch-delete", call -> {
            var items = call.json().objects("items").stream().map(item -> delete(item.text("key")));
            return Answer.json(200, Map.of("items", items.toList()));
        });
    }

    private Map<String, ?> delete(String key) {
        if (refused.contains(key)) {
            return Map.of("key", key, "status", 429, "code", "store-behind");
        }
        deleted.add(key);
        return Map.of("key", key, "status", 204);
    }

    @Test
    void onlyTheFailedKeysOfABatchArePending() {
        refused.add("b");

        assertThrows(BatchException.class, () -> cache.deleteAll(List.of("a", "b")));

        assertTrue(cache.get("a").isEmpty());
        assertThrows(ClusterUnavailableException.class, () -> cache.get("b"));
        refused.clear();
        eventually(() -> deleted.contains("b"));
        assertTrue(cache.get("b").isEmpty());
    }

    @Test
    void failureBeyondTheLimitIsThrownUnchanged() {
        var keys = IntStream.range(0, 10_000).mapToObj(number -> "k" + number).toList();
        refused.addAll(keys);
        node.on("/entries/a", _ -> Answer.problem(429, "store-behind"));
        assertThrows(BatchException.class, () -> cache.deleteAll(keys));

        assertThrowsExactly(HoldfastException.class, () -> cache.delete("a"));

        refused.clear();
        eventually(() -> deleted.containsAll(keys));
        assertFalse(deleted.contains("a"));
    }
}

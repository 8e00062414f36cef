package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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

        assertThatThrownBy(() -> cache.deleteAll(List.of("a", "b"))).isInstanceOf(BatchException.class);

        assertThat(cache.get("a")).isEmpty();
        assertThatThrownBy(() -> cache.get("b")).isInstanceOf(ClusterUnavailableException.class);
        refused.clear();
        assertThat(cache.get("b")).isEmpty();
        assertThat(deleted).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void failureBeyondTheLimitIsThrownUnchanged() {
        var keys = IntStream.range(0, 10_000).mapToObj(number -> "k" + number).toList();
        refused.addAll(keys);
        node.on("/entries/a", _ -> Answer.problem(429, "store-behind"));
        assertThatThrownBy(() -> cache.deleteAll(keys)).isInstanceOf(BatchException.class);

        assertThatThrownBy(() -> cache.delete("a")).isExactlyInstanceOf(HoldfastException.class);

        refused.clear();
        node.on("/view", _ -> Answer.json(200, Map.of()));
        cache.view("");
        assertThat(deleted).isEqualTo(Set.copyOf(keys));
    }
}

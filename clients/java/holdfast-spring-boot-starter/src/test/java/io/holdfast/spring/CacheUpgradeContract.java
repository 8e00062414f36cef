package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.holdfast.client.Content;
import io.holdfast.client.EntryOptions;
import io.holdfast.client.Holdfast;
import io.holdfast.client.SharedCache;
import java.sql.Timestamp;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.data.domain.PageRequest;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DefaultTyping;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;

/** Tests a cache shared with the starter of release 0.1.0-M2, which is represented by its keys, its mapper and its tag. */
abstract class CacheUpgradeContract {

    /** Keys, each with the text that the release derives from it. */
    static final Map<Object, String> RELEASED_KEYS = Map.ofEntries(
            Map.entry("alice/1", "alice/1"),
            Map.entry("q\ud83d", "q?"),
            Map.entry(4711L, "4711"),
            Map.entry(TimeUnit.DAYS, "DAYS"),
            Map.entry(new Date(5), "5"),
            Map.entry(LocalDate.of(2026, 1, 2), "2026-01-02"),
            Map.entry(Timestamp.valueOf("2026-01-01 00:00:00.000001"), "2026-01-01 00:00:00.000001"),
            Map.entry(SimpleKey.EMPTY, "[]"),
            Map.entry(new SimpleKey("a,\"b\n", "\ud83d"), "[\"a,\\\"b\\n\",\"?\"]"),
            Map.entry(new SimpleKey(null, List.of(1, 2), new int[] {3}), "[null,[\"1\",\"2\"],[\"3\"]]"),
            Map.entry("", "sha256:e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"),
            Map.entry("..", "sha256:5ec1f7e700f37c3d0b2981d04855fc34b94aaa15457b05ca571817442d228f81"),
            Map.entry("a\0", "sha256:ffe9aaeaa2a2d5048174df0b80599ef0197ec024c4b051bc9860cff58ef7f9f3"),
            Map.entry("x".repeat(513), "sha256:35ade0090e64e74d6ad04204009c23a4e34b82bdf0f4f317fbcc5f26f9b10241"));

    private static final JsonMapper RELEASED_MAPPER = JsonMapper.builder()
            .activateDefaultTyping(
                    BasicPolymorphicTypeValidator.builder()
                            .allowIfSubType(Map.class)
                            .build(),
                    DefaultTyping.NON_FINAL,
                    JsonTypeInfo.As.PROPERTY)
            .build();

    private Cache cache;
    private SharedCache released;

    abstract Holdfast holdfast();

    abstract CacheOptions options();

    @BeforeEach
    void open() {
        cache = HoldfastCacheManager.builder(holdfast())
                .defaults(options())
                .build()
                .getCache("upgrade");
        cache.clear();
        released = holdfast().cache("upgrade");
    }

    private void putAsReleased(String key, Object value) {
        var json = RELEASED_MAPPER.writerFor(Object.class).writeValueAsString(value);
        released.put(key, Content.jsonText(json), EntryOptions.defaults().tags("spring"));
    }

    @Test
    void eachVersionEvictsEntriesOfTheOther() {
        RELEASED_KEYS.forEach((key, text) -> {
            cache.put(key, "new");
            released.delete(text);
            assertThat(cache.get(key)).as(text).isNull();
            putAsReleased(text, "old");
            cache.evict(key);
            assertThat(released.get(text)).as(text).isEmpty();
        });
    }

    @Test
    void eachVersionClearsEntriesOfTheOther() {
        cache.put(PageRequest.of(0, 1), "new");
        released.purge("spring");
        assertThat(cache.get(PageRequest.of(0, 1))).isNull();
        putAsReleased("a", "old");
        cache.clear();
        assertThat(released.get("a")).isEmpty();
    }

    @Test
    void entriesOfTheOtherVersionAreMisses() {
        for (Object value : Arrays.asList(new HashMap<>(Map.of(7L, "Ann")), "text", null)) {
            putAsReleased("a", value);
            assertThat(cache.get("a")).isNull();
            cache.get("a", () -> value);
            assertThat(cache.get("a").get()).isEqualTo(value);
            var bytes = released.get("a").orElseThrow().value().bytes();
            assertThatThrownBy(() -> RELEASED_MAPPER.readValue(bytes, Object.class))
                    .isInstanceOf(JacksonException.class);
        }
    }

    @Test
    void evictionDuringTheReloadOfAnOldEntryIsNotLost() {
        Supplier<String> loader = () -> {
            released.delete("a");
            return "outdated";
        };
        putAsReleased("a", "old");
        assertThat(cache.get("a", loader::get)).isEqualTo("outdated");
        assertThat(released.get("a")).isEmpty();
        putAsReleased("a", "old");
        assertThat(cache.retrieve("a", () -> CompletableFuture.supplyAsync(loader))
                        .join())
                .isEqualTo("outdated");
        assertThat(released.get("a")).isEmpty();
    }
}

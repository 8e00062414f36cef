package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.spring.GeneratedValues.Box;
import java.sql.Timestamp;
import java.time.LocalDate;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.data.domain.Limit;
import org.springframework.data.domain.PageRequest;

class CacheKeyTest {

    /** Keys and their slots, which must never change, because stored entries could no longer be evicted. */
    private static final Map<Object, String> SLOTS = Map.ofEntries(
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

    @Test
    void slotsAreStable() {
        SLOTS.forEach((key, slot) -> assertThat(CacheKey.of(key).slot()).isEqualTo(slot));
    }

    @Test
    void generatedKeysHaveTheSameFingerprintExactlyIfTheyAreEqual() {
        var generator = new GeneratedValues(GeneratedValues.SEED);
        var byFingerprint = new HashMap<String, Object>();
        var byKey = new HashMap<Object, CacheKey>();
        for (int i = 0; i < 5000; i++) {
            var key = generator.key(i % 3);
            var converted = CacheKey.of(key);
            assertThat(byFingerprint.computeIfAbsent(converted.fingerprint(""), unused -> key))
                    .isEqualTo(key);
            assertThat(byKey.computeIfAbsent(key, unused -> converted)).isEqualTo(converted);
        }
        assertThat(byKey).hasSizeGreaterThan(500);
    }

    @Test
    void slotsOfRecordsAndPageRequestsAreStable() {
        assertThat(CacheKey.of(new Box<>(Set.of(2, 1))).slot()).isEqualTo("{\"Box\":[{\"Set\":[\"1\",\"2\"]}]}");
        assertThat(CacheKey.of(PageRequest.of(1, 20)).slot())
                .isEqualTo("{\"PageRequest\":[\"1\",\"20\",{\"Sort\":[]}]}");
        assertThat(CacheKey.of(Limit.of(5)).slot()).isEqualTo("{\"Limit\":[\"5\"]}");
        assertThat(CacheKey.of(Limit.unlimited()).slot()).isEqualTo("{\"Unlimited\":[]}");
    }

    @Test
    void integersOfDifferentWidthAreTheSameKey() {
        assertThat(CacheKey.of(7)).isEqualTo(CacheKey.of(7L));
    }

    @Test
    void rejectsUnsupportedClassAndNamesTheRemedy() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CacheKey.of(new SimpleKey("a", new Box<>(new Object()))))
                .withMessageContaining("key = ");
    }
}

package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.spring.GeneratedValues.Box;
import java.util.HashMap;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.data.domain.Limit;
import org.springframework.data.domain.PageRequest;

class CacheKeyTest {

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

package io.holdfast.cache.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheName;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;

class CountersByCacheTest {

    private record Tagged(String tag, List<Meter> all) implements CountersByCache.Meters {}

    private final CountersByCache<Object, Tagged> rows =
            new CountersByCache<>(new SimpleMeterRegistry(), Object::new, tag -> new Tagged(tag, List.of()));

    private String tag(int number) {
        return rows.row(new CacheName("c" + number)).meters().tag();
    }

    @Test
    void firstHundredCachesGetTheirOwnMetricTag() {
        for (int i = 1; i <= 100; i++) {
            assertThat(tag(i)).isEqualTo("c" + i);
        }

        assertThat(tag(101)).isEqualTo("(others)");
        assertThat(tag(100)).isEqualTo("c100");
    }

    @Test
    void readingCountersCreatesNone() {
        var cache = new CacheName("c1");

        assertThat(rows.counts(cache)).isNotSameAs(rows.counts(cache));
        assertThat(rows.row(cache).counts()).isSameAs(rows.counts(cache));
    }
}

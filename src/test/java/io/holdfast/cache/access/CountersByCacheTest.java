package io.holdfast.cache.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheName;
import org.junit.jupiter.api.Test;

class CountersByCacheTest {

    private final CountersByCache<String> rows = new CountersByCache<>(name -> name);

    private String row(int number) {
        return rows.row(new CacheName("c" + number));
    }

    @Test
    void firstHundredCachesGetTheirOwnMetricTag() {
        for (int i = 1; i <= 100; i++) {
            assertThat(row(i)).isEqualTo("c" + i);
        }

        assertThat(row(101)).isEqualTo("(others)");
        assertThat(row(100)).isEqualTo("c100");
    }

    @Test
    void atMostTenThousandCachesAreCounted() {
        for (int i = 1; i <= 10_000; i++) {
            row(i);
        }

        assertThat(row(10_001)).isNull();
        assertThat(row(10_000)).isNotNull();
        assertThat(rows.find(new CacheName("c10001"))).isNull();
    }

    @Test
    void readingCountersCreatesNone() {
        assertThat(rows.find(new CacheName("c1"))).isNull();
        assertThat(row(1)).isEqualTo(rows.find(new CacheName("c1")));
    }
}

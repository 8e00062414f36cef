package io.holdfast.cache.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheSettings.Backing;
import io.holdfast.cache.Freshness;
import io.holdfast.testing.DiscardingKeyValueStore;
import io.holdfast.testing.Slow;
import io.holdfast.testing.UsedHeap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Measures the heap usage per entry, with a key-value store that discards all writes. */
@Slow
@Isolated
class CacheMemoryTest {

    private static final int ENTRIES = 300_000;

    @Test
    void entryUsesAFewHundredBytesOfHeapRegardlessOfSize() {
        var newEntry = CacheFixture.newEntry("x".repeat(10_000), new Freshness(3_600_000, 0, 0));

        long bytes = UsedHeap.keptBy(() -> {
            var fixture = new CacheFixture(new DiscardingKeyValueStore(), CacheLimits.STEP_MAX, Backing.NONE, 1L << 40);
            for (int i = 0; i < ENTRIES; i++) {
                fixture.write("user:" + i, newEntry);
                fixture.happened();
            }
            assertThat(fixture.machine().entryCount()).isEqualTo(ENTRIES);
            return fixture;
        });

        assertThat(bytes / (double) ENTRIES).isBetween(150.0, 350.0);
    }
}

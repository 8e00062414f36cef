package io.holdfast.cache.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cache.CacheQueryResult.PrefixEntries;
import io.holdfast.cluster.NoLeaderException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class PrefixReaderTest {

    private static PrefixEntries overdueBy(long millis) {
        return new PrefixEntries(1, List.of(), false, -millis);
    }

    @Test
    void readEndsAlthoughSomeEntryIsAlwaysDue() {
        assertThat(PrefixReader.readSettled(() -> overdueBy(30), System.nanoTime()))
                .isEqualTo(overdueBy(30));
    }

    @Test
    void entryThatExpiredBeforeTheReadIsNeverReturned() {
        long start = System.nanoTime() - Duration.ofMillis(4_950).toNanos();
        Supplier<PrefixEntries> stalledLog =
                () -> overdueBy(Duration.ofNanos(System.nanoTime() - start).toMillis());

        assertThatThrownBy(() -> PrefixReader.readSettled(stalledLog, start)).isInstanceOf(NoLeaderException.class);
    }
}

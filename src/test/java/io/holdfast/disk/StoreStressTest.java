package io.holdfast.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** All replicas apply the same writes, so a fault in a compaction stops them together. RocksDB 11.8.1 fails here. */
@Slow
@Randomized
class StoreStressTest {

    private static final int GENERATIONS = 6;
    private static final int COMPACTIONS = 100;

    static Stream<Named<Long>> seeds() {
        return Seeds.count(3).thorough(12).soak(100).arguments();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void storeMatchesTheModelThroughCompactionsAndSnapshots(long seed, @TempDir Path directory) throws IOException {
        long compactions = 0;
        for (int generation = 0; generation < GENERATIONS || compactions < COMPACTIONS; generation++) {
            long count = StoreStress.runGeneration(directory, seed, generation, true);
            assertThat(count).isPositive();
            compactions += count;
        }

        System.out.printf("seed %d: %d compactions%n", seed, compactions);
    }
}

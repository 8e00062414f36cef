package io.holdfast.raft;

import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Slow
@Concurrent
@Randomized
@Timeout(600)
class AvailabilityHistoryTest {

    /** The seeds are fixed, because histories differ widely in duration. Those of an ordinary build cover every step. */
    static Stream<Named<Long>> seeds() {
        int count = Integer.getInteger("holdfast.histories", Boolean.getBoolean("holdfast.thorough") ? 12 : 6);
        return Seeds.count(count).including(7, 10).arguments().limit(count);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anyIntactMajorityServesAndTheReportedToleranceIsTrue(long seed, @TempDir Path directory) throws IOException {
        var history = new AvailabilityHistory(directory, seed);
        try (history) {
            history.run();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(history + ": " + e, e);
        }
    }
}

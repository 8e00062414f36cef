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

    static Stream<Named<Long>> seeds() {
        return Seeds.count(2).thorough(30).soak(1_000).arguments();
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

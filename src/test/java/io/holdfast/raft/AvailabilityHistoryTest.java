package io.holdfast.raft;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.Timeout;
import io.holdfast.testing.Slow;
import org.junit.jupiter.api.Named;
import java.util.stream.Stream;
import java.io.IOException;
import java.nio.file.Path;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Randomized;
import org.junit.jupiter.params.provider.MethodSource;
import io.holdfast.testing.Seeds;
import org.junit.jupiter.params.ParameterizedTest;
@Slow
@Concurrent
@Randomized
@Timeout(600)
class AvailabilityHistoryTest {

static Stream<Named<Long>> seeds() { return Seeds.count(2).thorough(30).soak(1_000).arguments(); }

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

package io.holdfast.raft;

import io.holdfast.testing.Concurrent;
import io.holdfast.testing.ProveOnly;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@ProveOnly
@Concurrent
@Randomized
@Timeout(600)
class AvailabilityHistoryTest {

    private static final int COUNT = Integer.getInteger("holdfast.histories", 12);

    /** The seeds are fixed, because histories differ widely in duration. Together they cover every step. */
    static Stream<Named<Long>> seeds() {
        return Seeds.count(COUNT).including(7, 10).arguments().limit(COUNT);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anyIntactMajorityServesAndTheReportedToleranceIsTrue(long seed, @TempDir Path directory) throws IOException {
        check(new AvailabilityHistory(directory, seed), AvailabilityHistory::run);
    }

    /** The included seeds cover dead nodes, both filters, a namesake, a copied disk, a removal and each remedy. */
    static Stream<Named<Long>> livenessSeeds() {
        var seeds = Seeds.count(COUNT);
        var first = Long.getLong("holdfast.first-history");
        return (first == null ? seeds.including(7, 10, 12, 19) : seeds.from(first))
                .arguments()
                .limit(COUNT);
    }

    @ParameterizedTest
    @MethodSource("livenessSeeds")
    void aConnectedMajorityMakesProgressDespitePermanentFaults(long seed, @TempDir Path directory) throws IOException {
        check(new AvailabilityHistory(directory, seed), AvailabilityHistory::runWithPermanentFaults);
    }

    private interface Mode {
        void run(AvailabilityHistory history) throws IOException;
    }

    private static void check(AvailabilityHistory history, Mode mode) throws IOException {
        try (history) {
            mode.run(history);
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(history + ": " + e, e);
        }
    }
}

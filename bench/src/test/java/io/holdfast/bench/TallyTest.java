package io.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class TallyTest {

    private static final long MILLI = 1_000_000;

    private final Tally tally = new Tally(1_000 * MILLI, 2_000 * MILLI);

    private void record(long beganMillis, long endedMillis) {
        tally.record(beganMillis * MILLI, endedMillis * MILLI);
    }

    @Test
    void operationsEndingInTheWindowAreCounted() throws IOException {
        record(0, 999);
        record(900, 1_000);
        record(1_500, 1_999);
        record(1_999, 2_000);

        assertThat(Tally.count(List.of(tally))).isEqualTo(2);
        assertThat(Tally.latencies(List.of(tally)).max()).isCloseTo(499, withinPercentage(0.8));
    }

    @Test
    void operationThatOutlastsTheWindowShowsInTheMaximumOnly() throws IOException {
        record(1_000, 1_100);
        record(1_100, 9_000);

        var latencies = Tally.latencies(List.of(tally));
        assertThat(latencies.p99()).isCloseTo(100, withinPercentage(0.8));
        assertThat(latencies.max()).isEqualTo(900);
    }

    @Test
    void oneFailedThreadFailsTheRun() {
        var failed = new Tally(0, 1);
        failed.fail(new IOException("stale read"));

        assertThatIOException()
                .isThrownBy(() -> Tally.latencies(List.of(tally, failed)))
                .withMessageContaining("stale read");
    }
}

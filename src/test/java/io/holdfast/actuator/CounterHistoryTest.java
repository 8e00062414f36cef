package io.holdfast.actuator;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CounterHistoryTest {

    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final CounterHistory history = new CounterHistory(meters, "problems", "code", Duration.ofSeconds(10));

    private Map<String, Long> at(long seconds) {
        return history.increases(SECONDS.toNanos(seconds));
    }

    @Test
    void increaseIsReportedUntilItLeavesTheWindow() {
        meters.counter("problems", "code", "old").increment(7);
        assertThat(at(0)).isEmpty();

        meters.counter("problems", "code", "old").increment(2);
        meters.counter("problems", "code", "new").increment(3);

        assertThat(at(5)).isEqualTo(Map.of("old", 2L, "new", 3L));
        assertThat(at(14)).hasSize(2);
        assertThat(at(15)).isEmpty();
    }
}

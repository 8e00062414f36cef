package io.holdfast.queue.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecentConsumersTest {

    private Duration now = Duration.ZERO;
    private final RecentConsumers consumers = new RecentConsumers(() -> now.toNanos());

    @Test
    void consumerIsIdleFromTheEndOfItsWaitAndThenForgotten() {
        var activity = consumers.record(1, "worker", "host");
        activity.beginWait();
        now = Duration.ofSeconds(20);
        assertThat(consumers.of(1)).containsExactly(new RecentConsumers.Sighting("worker", "host", 1, 0));
        assertThat(consumers.of(2)).isEmpty();

        activity.endWait();
        now = Duration.ofSeconds(23);
        assertThat(consumers.of(1)).containsExactly(new RecentConsumers.Sighting("worker", "host", 0, 3_000));

        now = RecentConsumers.RETENTION.plusSeconds(1);
        assertThat(consumers.of(1)).isEmpty();
    }

    @Test
    void randomNamesDoNotExhaustMemory() {
        IntStream.range(0, RecentConsumers.CONSUMERS_MAX + 100)
                .forEach(name -> consumers.record(1, "w" + name, "host"));

        assertThat(consumers.of(1)).hasSize(RecentConsumers.CONSUMERS_MAX);
    }
}

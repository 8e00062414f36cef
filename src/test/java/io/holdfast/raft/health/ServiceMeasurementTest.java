package io.holdfast.raft.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import io.holdfast.cluster.RequestOutcomes;
import io.holdfast.raft.storage.SyncTimer;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServiceMeasurementTest {

    private final RequestOutcomes outcomes = new RequestOutcomes();
    private boolean isPortWaiting;
    private final ServiceMeasurement measurement = new ServiceMeasurement(
            new NodeHealth.Sensors(() -> isPortWaiting, mock(), mock(), new SyncTimer(), outcomes), mock(), mock());

    @Test
    void backlogIsReportedForTwentySecondsAfterTheWaitHasEnded() {
        isPortWaiting = true;
        assertThat(hadBacklogAfter(750)).isFalse();
        assertThat(hadBacklogAfter(250)).isTrue();

        isPortWaiting = false;
        assertThat(hadBacklogAfter(19_750)).isTrue();
        assertThat(hadBacklogAfter(250)).isFalse();
    }

    @Test
    void requestsAreReportedInTheRoundInWhichTheyAreServed() {
        outcomes.served("early");
        measurement.sample(List.of(), false, 0);
        assertThat(measurement.report().servedKinds()).containsExactly("early");

        outcomes.served("late");
        measurement.sample(List.of(), false, 1_000);
        assertThat(measurement.report().servedKinds()).containsExactly("late");
    }

    private boolean hadBacklogAfter(long millis) {
        measurement.check(List.of(), millis, millis);
        return measurement.report().hadBacklog();
    }
}

package io.holdfast.raft.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.storage.SyncTimer;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.Test;

class ServiceMeasurementTest {

    private final LocalGroup group = mock(RETURNS_DEEP_STUBS);
    private final ServiceMeasurement measurement = new ServiceMeasurement(
            new NodeHealth.Sensors(() -> false, mock(), mock(), new SyncTimer()), mock(), mock());

    @Test
    void stallIsMeasuredWithoutTheLockOfTheLog() {
        var log = group.division().getRaftLog();
        when(group.division().getInfo().getLifeCycleState()).thenReturn(LifeCycle.State.RUNNING);
        when(log.getFlushIndex()).thenReturn(7L);
        when(log.getLastEntryTermIndex())
                .thenReturn(TermIndex.valueOf(1, 8))
                .thenThrow(new AssertionError("the log is locked"));

        for (int check = 0; check < 9; check++) {
            measurement.check(List.of(group), 250);
        }

        assertThat(measurement.report().stallMillis()).isEqualTo(2_000);
    }
}

package io.holdfast.raft.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.storage.SyncTimer;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ServiceMeasurementTest {

    private final LocalGroup group = mock(RETURNS_DEEP_STUBS);
    private boolean isPortWaiting;
    private final ServiceMeasurement measurement = new ServiceMeasurement(
            new NodeHealth.Sensors(() -> isPortWaiting, mock(), mock(), new SyncTimer()), mock(), mock());
    private final RaftLog log = group.division().getRaftLog();

    @BeforeEach
    void run() {
        when(group.name()).thenReturn("data-0");
        when(group.division().getInfo().getLifeCycleState()).thenReturn(LifeCycle.State.RUNNING);
        when(log.getFlushIndex()).thenReturn(7L);
    }

    @Test
    void stallIsMeasuredWithoutTheLockOfTheLog() {
        when(log.getLastCommittedIndex()).thenReturn(7L);
        when(log.getLastEntryTermIndex())
                .thenReturn(TermIndex.valueOf(1, 8))
                .thenThrow(new AssertionError("the log is locked"));

        assertThat(stallAfterNineChecks(List.of(group))).isEqualTo(2_000);
    }

    @Test
    void logThatIsReplacedUpToItsFlushIndexIsNotStalled() {
        when(log.getLastCommittedIndex()).thenReturn(6L, 7L);
        when(log.getLastEntryTermIndex()).thenReturn(TermIndex.valueOf(1, 8), TermIndex.valueOf(2, 7));

        assertThat(stallAfterNineChecks(List.of(group))).isZero();
    }

    @Test
    void nodeWithoutReplicasReportsNoMeasurement() {
        assertThat(stallAfterNineChecks(List.of())).isEqualTo(-1);
    }

    @Test
    void backlogIsReportedForTenSecondsAfterTheWaitHasEnded() {
        isPortWaiting = true;
        assertThat(hadBacklogAfter(750)).isFalse();
        assertThat(hadBacklogAfter(250)).isTrue();

        isPortWaiting = false;
        assertThat(hadBacklogAfter(9_750)).isTrue();
        assertThat(hadBacklogAfter(250)).isFalse();
    }

    private boolean hadBacklogAfter(long millis) {
        measurement.check(List.of(), List.of(), millis);
        return measurement.report().hadBacklog();
    }

    private long stallAfterNineChecks(List<LocalGroup> groups) {
        for (int check = 0; check < 9; check++) {
            measurement.check(groups, List.of(), 250);
        }
        return measurement.report().stallMillis();
    }
}

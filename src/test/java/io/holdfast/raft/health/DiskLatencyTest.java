package io.holdfast.raft.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.storage.SyncTimer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DiskLatencyTest {

    private final DiskLatency disk = new DiskLatency();
    private final SyncTimer syncs = new SyncTimer();
    private final LocalGroup group = mock(RETURNS_DEEP_STUBS);
    private final RaftLog log = group.division().getRaftLog();
    private long nowMillis;

    @BeforeEach
    void run() {
        when(group.name()).thenReturn("data-0");
        when(group.division().getInfo().getLifeCycleState()).thenReturn(LifeCycle.State.RUNNING);
        when(log.getFlushIndex()).thenReturn(7L);
    }

    @Test
    void stallLastsOnlyWhileALogWaitsAtOneIndex() {
        when(log.getFlushIndex()).thenReturn(5L, 5L, 5L, 6L, 6L, 8L);
        when(log.getLastEntryTermIndex()).thenReturn(TermIndex.valueOf(1, 8));

        assertThat(stalls(6)).containsExactly(0L, 250L, 500L, 0L, 250L, 0L);
        assertThat(disk.recentStallMillis()).isEqualTo(750);
    }

    @Test
    void stallIsMeasuredWithoutTheLockOfTheLog() {
        when(log.getLastCommittedIndex()).thenReturn(7L);
        when(log.getLastEntryTermIndex())
                .thenReturn(TermIndex.valueOf(1, 8))
                .thenThrow(new AssertionError("the log is locked"));

        assertThat(stalls(9)).endsWith(2_000L);
    }

    @Test
    void logThatIsReplacedUpToItsFlushIndexIsNotStalled() {
        when(log.getLastCommittedIndex()).thenReturn(6L, 7L);
        when(log.getLastEntryTermIndex()).thenReturn(TermIndex.valueOf(1, 8), TermIndex.valueOf(2, 7));

        assertThat(stalls(9)).containsOnly(0L);
    }

    @Test
    void nodeWithoutReplicasHasNoMeasurement() {
        assertThat(disk.stallMillis(List.of(), 250)).isEqualTo(-1);
    }

    @Test
    void syncTimeIgnoresOutliersAndExpires() {
        assertThat(sync(4, 500)).isEqualTo(-1);
        assertThat(sync(9, 2)).isEqualTo(2);
        assertThat(sync(4, 500)).isEqualTo(2);
        assertThat(sync(1, 500)).isEqualTo(500);
        assertThat(disk.syncMillis(syncs.totals(), nowMillis + 21_000)).isEqualTo(-1);
    }

    private List<Long> stalls(int checks) {
        return Stream.generate(() -> disk.stallMillis(List.of(group), 250))
                .limit(checks)
                .toList();
    }

    private long sync(int rounds, long millis) {
        long result = 0;
        for (int round = 0; round < rounds; round++) {
            syncs.record(TimeUnit.MILLISECONDS.toNanos(millis));
            nowMillis += 1_000;
            result = disk.syncMillis(syncs.totals(), nowMillis);
        }
        return result;
    }
}

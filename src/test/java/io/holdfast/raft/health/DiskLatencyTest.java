package io.holdfast.raft.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.storage.SyncTimer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DiskLatencyTest {

    private final DiskLatency disk = new DiskLatency();
    private final SyncTimer syncs = new SyncTimer();
    private long nowMillis;

    @Test
    void stallLastsOnlyWhileALogWaitsAtOneIndex() {
        assertThat(List.of(waitAt(5), waitAt(5), waitAt(5), waitAt(6), waitAt(6)))
                .containsExactly(0L, 250L, 500L, 0L, 250L);
        assertThat(disk.stallMillis(List.of(), 250)).isZero();
        assertThat(waitAt(6)).isZero();
        assertThat(disk.recentStallMillis()).isEqualTo(750);
    }

    @Test
    void syncTimeIgnoresOutliersAndExpires() {
        assertThat(sync(4, 500)).isEqualTo(-1);
        assertThat(sync(9, 2)).isEqualTo(2);
        assertThat(sync(4, 500)).isEqualTo(2);
        assertThat(sync(1, 500)).isEqualTo(500);
        assertThat(disk.syncMillis(syncs.totals(), nowMillis + 61_000)).isEqualTo(-1);
    }

    @Test
    void discardedChecksLeaveNoHistoryButStillMeasureAStall() {
        sync(9, 2);
        for (int check = 0; check < 9; check++) {
            assertThat(waitAt(5)).isEqualTo(250L * check);
            syncs.record(TimeUnit.MILLISECONDS.toNanos(500));
            disk.discardLatest(syncs.totals());

            assertThat(disk.syncMillis(syncs.totals(), nowMillis)).isEqualTo(2);
            assertThat(disk.recentStallMillis()).isZero();
        }
    }

    @Test
    void syncsAtTheOnsetOfACpuShortageDoNotOutlastIt() {
        sync(6, 2);
        sync(3, 500);
        disk.discardLatest(syncs.totals());

        assertThat(disk.syncMillis(syncs.totals(), 64_500)).isEqualTo(-1);
    }

    @Test
    void fastestSyncIsSlowOnlyIfAllRecentOnesWere() {
        assertThat(fastestOf(8, 400)).isEqualTo(-1);
        assertThat(fastestOf(1, 400, 2, 400)).isEqualTo(2);
        assertThat(fastestOf(8, 400)).isEqualTo(2);
        assertThat(fastestOf(1, 400)).isEqualTo(400);

        disk.discardLatest(syncs.totals());
        assertThat(fastestOf(1)).isEqualTo(400);
        assertThat(fastestOf(60)).isEqualTo(-1);
    }

    private long fastestOf(int rounds, long... syncMillis) {
        long result = 0;
        for (int round = 0; round < rounds; round++) {
            for (long millis : syncMillis) {
                syncs.record(TimeUnit.MILLISECONDS.toNanos(millis));
            }
            nowMillis += 1_000;
            result = disk.fastestSyncMillis(syncs, nowMillis);
        }
        return result;
    }

    private long waitAt(long index) {
        return disk.stallMillis(List.of(new DiskLatency.Position("data-0", index)), 250);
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

package io.holdfast.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.MemoryUsage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Uses a simulated heap of 1,000 bytes, with a state limit between 100 and 500 bytes. */
class HeapMeasurementTest {

    private static final int SIZE = 1_000;
    private static final int LEAST = 100;
    private static final int MOST = 500;
    private static final int STATE = 300;

    private long used;
    private long leftByLast;
    private int collections;
    private long nanos;

    private final HeapMeasurement heap = new HeapMeasurement(
            () -> new MemoryUsage(0, leftByLast, SIZE, SIZE),
            () -> {
                collections++;
                leftByLast = used;
            },
            () -> nanos);

    private boolean isFullAfter(long seconds) {
        nanos += TimeUnit.SECONDS.toNanos(seconds);
        return STATE >= heap.stateBytesMax(STATE, LEAST, MOST);
    }

    @Test
    void rejectionsStopSoonAfterTheLoadThatFilledTheHeapEnds() {
        leftByLast = 900;
        used = 400;
        assertThat(isFullAfter(0)).isTrue();
        assertThat(collections).isZero();

        assertThat(isFullAfter(6)).isTrue();

        assertThat(isFullAfter(1)).isFalse();
        assertThat(collections).isOne();
    }

    @Test
    void aHeapThatStaysFullIsNotCollectedRepeatedly() {
        leftByLast = 900;
        used = 900;

        for (int second = 0; second < 600; second++) {
            assertThat(isFullAfter(1)).isTrue();
        }

        assertThat(collections).isBetween(10, 14);
    }

    @Test
    void aStateThatHoversAtItsLimitIsNotCollectedRepeatedly() {
        leftByLast = 900;
        used = 900;
        long max = heap.stateBytesMax(STATE, LEAST, MOST);

        for (int second = 0; second < 600; second++) {
            nanos += TimeUnit.SECONDS.toNanos(1);
            heap.stateBytesMax(second % 2 == 0 ? max : max - 1, LEAST, MOST);
        }

        assertThat(collections).isBetween(10, 14);
    }

    @Test
    void noCollectionIsRequestedWhileRequestsAreAccepted() {
        leftByLast = 600;
        used = 600;

        assertThat(isFullAfter(0)).isFalse();
        assertThat(isFullAfter(1_000)).isFalse();

        assertThat(collections).isZero();
    }

    @Test
    void noCollectionIsRequestedForAStateAtItsMaximum() {
        leftByLast = 550;
        used = 550;

        assertThat(heap.stateBytesMax(MOST, LEAST, MOST)).isEqualTo(MOST);
        nanos += TimeUnit.HOURS.toNanos(1);
        assertThat(heap.stateBytesMax(MOST, LEAST, MOST)).isEqualTo(MOST);

        assertThat(collections).isZero();
    }
}

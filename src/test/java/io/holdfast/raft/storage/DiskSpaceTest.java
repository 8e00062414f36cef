package io.holdfast.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.storage.DiskSpace.Room;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DiskSpaceTest {

    private final AtomicLong left = new AtomicLong(10_000);
    private final DiskSpace space = new DiskSpace(800, left::get);

    private Room with(long bytes) {
        left.set(bytes);
        return space.measure();
    }

    @Test
    void spaceLevelDropsAtEachThreshold() {
        assertThat(with(800)).isEqualTo(Room.AMPLE);
        assertThat(with(799)).isEqualTo(Room.LOW);
        assertThat(with(400)).isEqualTo(Room.LOW);
        assertThat(with(399)).isEqualTo(Room.SCARCE);
        assertThat(with(100)).isEqualTo(Room.SCARCE);
        assertThat(with(99)).isEqualTo(Room.NONE);
    }

    @Test
    void spaceLevelRecoversWithHysteresis() {
        assertThat(with(399)).isEqualTo(Room.SCARCE);
        assertThat(with(450)).isEqualTo(Room.SCARCE);
        assertThat(with(500)).isEqualTo(Room.LOW);
        assertThat(with(850)).isEqualTo(Room.LOW);
        assertThat(with(900)).isEqualTo(Room.AMPLE);
    }

    @Test
    void withoutAReserveThereIsAlwaysRoom() {
        var unknown = new DiskSpace(0, () -> 0);

        assertThat(unknown.measure()).isEqualTo(Room.AMPLE);
    }
}

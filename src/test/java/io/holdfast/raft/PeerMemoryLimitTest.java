package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.config.NodeProperties;
import io.holdfast.raft.group.MemoryLimit;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.storage.DiskSpace;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node relies on a peer's reported capacity only while that peer is reachable. */
class PeerMemoryLimitTest {

    private final MemoryLimit memory = new MemoryLimit(
            PeerDirectory.of(
                    new NodeProperties("n1", null, "127.0.0.1", 0),
                    new ClusterProperties("test", List.of("n1/host1:7080/http://host1", "n2/host2:7080/http://host2")),
                    8080),
            List::of,
            () -> DiskSpace.Room.AMPLE,
            () -> 1L << 29);

    private boolean isFullAfter(PeerResponse.Capacity response) {
        memory.heard("n2", response);
        memory.tick();
        return memory.isFull();
    }

    /** The unreachable node may have freed memory since its last report, but cannot say so. */
    @Test
    void aFullNodeThatBecomesUnreachableDoesNotCountAsFullForever() {
        assertThat(isFullAfter(new PeerResponse.Capacity("n2", 1, 100, DiskSpace.Room.AMPLE)))
                .isFalse();
        assertThat(isFullAfter(new PeerResponse.Capacity("n2", 50, 50, DiskSpace.Room.AMPLE)))
                .isTrue();

        assertThat(List.of(isFullAfter(null), isFullAfter(null), isFullAfter(null)))
                .containsExactly(true, true, false);
        assertThat(memory.refusals()).isZero();
    }
}

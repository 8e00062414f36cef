package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockPrimitive;
import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.config.NodeProperties;
import io.holdfast.raft.group.MemoryLimit;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerMessages;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerServer;
import io.holdfast.raft.peer.PeerService;
import io.holdfast.raft.storage.DiskSpace;
import io.holdfast.testing.Eventually;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node relies on a peer's reported capacity only while that peer is reachable. */
class PeerMemoryLimitTest {

    private final PeerMessages messages = new PeerMessages(new Codec(List.of(LockPrimitive.LOCKS)));
    private final PeerClients peerClients = new PeerClients(messages);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private volatile PeerResponse.Capacity reported = capacity(1, 100);
    private PeerServer server;
    private MemoryLimit memory;

    @BeforeEach
    void answer() throws IOException {
        var service = new PeerService(messages, _ -> reported, threads, () -> 0);
        server = PeerServer.of(service);
        var nodes = List.of(
                "n1/127.0.0.1:1/http://127.0.0.1:8081", "n2/127.0.0.1:" + server.port() + "/http://127.0.0.1:8082");
        var peerDirectory = PeerDirectory.of(
                new NodeProperties("n1", null, "127.0.0.1", 0), new ClusterProperties("test", nodes), 8080);
        memory = new MemoryLimit(peerDirectory, peerClients, List::of, () -> DiskSpace.Room.AMPLE, 1L << 30);
    }

    @AfterEach
    void close() {
        peerClients.close();
        server.stop();
        threads.shutdownNow();
    }

    private static PeerResponse.Capacity capacity(long bytes, long bytesMax) {
        return new PeerResponse.Capacity("n2", bytes, bytesMax, DiskSpace.Room.AMPLE);
    }

    private void awaitFull(boolean isFull) {
        Eventually.until(() -> {
            memory.tick();
            return memory.knows("n2") && memory.isFull() == isFull;
        });
    }

    /** The unreachable node may have freed memory since its last report, but cannot say so. */
    @Test
    void aFullNodeThatBecomesUnreachableDoesNotCountAsFullForever() {
        awaitFull(false);
        reported = capacity(50, 50);
        awaitFull(true);

        server.stop();

        awaitFull(false);
        assertThat(memory.refusals()).isZero();
    }
}

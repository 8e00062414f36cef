package io.holdfast.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.config.NodeProperties;
import io.holdfast.raft.peer.PeerDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AddressFileTest {

    @Test
    void failedWriteIsRetried(@TempDir Path root) throws IOException {
        var peers = PeerDirectory.of(
                new NodeProperties("n1", null, "127.0.0.1", 0), new ClusterProperties("test", List.of()), 8080);
        peers.announce("n2", "127.0.0.1:7002");
        var dataDir = Files.createFile(root.resolve("data"));
        var file = new AddressFile(dataDir, peers);
        file.update();
        Files.delete(dataDir);
        Files.createDirectory(dataDir);

        file.update();

        assertThat(dataDir.resolve("peer-addresses")).hasContent("n2/127.0.0.1:7002");
    }
}

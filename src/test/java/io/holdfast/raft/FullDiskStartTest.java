package io.holdfast.raft;

import static io.holdfast.raft.StoreTestPrimitive.STORE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.storage.DiskSpace;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests restarting a node that stopped on a full disk, and that can free space by cleaning up its own directory. */
@Slow
@Concurrent
class FullDiskStartTest {

    private static final long RESERVE = 800;
    private static final long AMPLE = 10_000;

    @TempDir
    private Path data;

    @Test
    void theDiskIsMeasuredAfterTheCleanup() throws IOException {
        var leftovers = new ArrayList<Path>();
        try (var cluster = new LocalCluster(data, 1, List.of(STORE)).startAll()) {
            cluster.stop("n1");
            try (var groups = Files.newDirectoryStream(cluster.data("n1").resolve("raft"))) {
                for (var group : groups) {
                    leftovers.add(leave(group.resolve("tmp/received/part")));
                    leftovers.add(leave(group.resolve("shelf/1/000007.sst")));
                    leftovers.add(leave(group.resolve("sm/snapshot.1_7.tmp")));
                    leftovers.add(leave(group.resolve("sm/shelf.1_7/000007.sst")));
                }
            }
            assertThat(leftovers).hasSize(8);
            cluster.disks(_ -> new DiskSpace(RESERVE, () -> leftovers.stream().anyMatch(Files::exists) ? 0 : AMPLE));

            cluster.start("n1");

            cluster.awaitReady("n1");
            assertThat(cluster.raftNode("n1").sharedStorage().failure()).isNull();
            assertThat(cluster.exitCode("n1")).isNull();
        }
    }

    private static Path leave(Path file) throws IOException {
        Files.createDirectories(file.getParent());
        return Files.writeString(file, "left");
    }
}

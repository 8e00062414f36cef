package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.storage.StorageRefusedException;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Slow
@Concurrent
class VoteStorageCheckTest {

    /** A test cannot exhaust the inodes, and root ignores permissions, so an entry that cannot be removed stands in. */
    @ParameterizedTest
    @CsvSource({"false, cannot store a vote", "true, was deleted while the node was running"})
    void nodeThatCannotKeepAVoteExitsBeforeAnElection(boolean isDeleted, String message, @TempDir Path data)
            throws IOException {
        try (var cluster = new LocalCluster(data, 1).startAll()) {
            var storage = cluster.raftNode("n1").group().division().getRaftStorage();
            var current = storage.getStorageDir().getCurrentDir().toPath();

            if (isDeleted) {
                Files.delete(current.resolve("raft-meta"));
            } else {
                Files.createDirectories(current.resolve("vote-check/obstacle"));
            }

            Eventually.until(() -> cluster.exitCode("n1") != null);
            assertThat(cluster.exitCode("n1")).isEqualTo(StorageRefusedException.EXIT_CODE);
            assertThat(cluster.raftNode("n1").sharedStorage().failure()).hasMessageContaining(message);
        }
    }
}

package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.backup.SnapshotCopies;
import io.holdfast.raft.storage.SnapshotStorage;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A group takes no snapshot for 30 seconds after it has sent one to a follower. */
@Concurrent
@Slow
class PostponedSnapshotTest {

    @Test
    @Timeout(180)
    void backupOfAnIdleGroupProceedsWhenThePostponementEnds(@TempDir Path root) throws IOException {
        try (var cluster = LocalCluster.open(root, 1, 1).startAll()) {
            var node = cluster.awaitLeader(0);
            var machine = cluster.replica(node, 0).division().getStateMachine();
            var storage = (SnapshotStorage) machine.getStateMachineStorage();
            long applied = machine.getLastAppliedTermIndex().getIndex();
            storage.noteSending(storage.newestIndex());

            long begun = System.nanoTime();
            LocalCluster.acrossElections(cluster.raftNode(node).backup()::take).close();

            assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(SnapshotCopies.TIMEOUT);
            assertThat(storage.newestIndex()).isGreaterThan(applied);
        }
    }
}

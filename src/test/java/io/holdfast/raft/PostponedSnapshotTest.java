package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.raft.storage.SnapshotStorage;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A group takes no snapshot while it sends one to a follower. */
@Concurrent
@Slow
@Timeout(180)
class PostponedSnapshotTest {

    @TempDir
    private Path root;

    private static SnapshotStorage storage(LocalCluster cluster, String node) {
        return (SnapshotStorage)
                cluster.replica(node, 0).division().getStateMachine().getStateMachineStorage();
    }

    private static void backUp(LocalCluster cluster, String node) {
        LocalCluster.acrossElections(() -> cluster.raftNode(node).backup().take(System::currentTimeMillis))
                .close();
    }

    @Test
    void backupOfAnIdleGroupProceedsWhenTheTransferEnds() throws Exception {
        try (var cluster = LocalCluster.open(root, 1, 1).startAll()) {
            var node = cluster.awaitLeader(0);
            var storage = storage(cluster, node);
            long before = storage.newestIndex();

            CompletableFuture<Void> backup;
            try (var _ = storage.startSending(before)) {
                backup = CompletableFuture.runAsync(() -> backUp(cluster, node), Thread::startVirtualThread);
                assertThatThrownBy(() -> backup.get(2, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
            }

            backup.get();
            assertThat(storage.newestIndex()).isGreaterThan(before);
        }
    }

    @Test
    void postponementEndsWhenANewMemberHasCaughtUp() throws IOException {
        try (var cluster = LocalCluster.open(root, 1, 1).startAll()) {
            cluster.prepareGrowth("n2");
            var founder = cluster.awaitLeader(0);
            var writes = new CountedWrites(cluster);
            writes.write(founder, 0);
            backUp(cluster, founder);
            writes.write(founder, 0);

            cluster.join("n2");
            cluster.awaitReady("n2");
            cluster.awaitSettledMembers();
            long caughtUp = System.nanoTime();

            assertThat(storage(cluster, "n2").newestIndex())
                    .as("the received snapshot")
                    .isPositive();
            Eventually.until(() -> !storage(cluster, founder).isSending(), "the snapshot is still retained");
            assertThat(Duration.ofNanos(System.nanoTime() - caughtUp)).isLessThan(Duration.ofSeconds(15));
        }
    }
}

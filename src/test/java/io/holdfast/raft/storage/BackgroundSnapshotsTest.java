package io.holdfast.raft.storage;

import static io.holdfast.lock.LockPrimitive.LOCKS;
import static io.holdfast.queue.shard.QueuePrimitive.QUEUES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.holdfast.cluster.EventFeed;
import io.holdfast.core.Primitive;
import io.holdfast.testing.Replicas;
import io.holdfast.testing.ThreadLimit;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class BackgroundSnapshotsTest {

    private static final SnapshotTrigger.Tolerance TOLERANCE =
            new SnapshotTrigger.Tolerance(Duration.ofSeconds(10), 1 << 20, 100);

    @TempDir
    private Path data;

    /**
     * Otherwise the next snapshot would be scheduled from the earlier one's position, in a log that no longer exists.
     */
    @Test
    void aRunningSnapshotEndsBeforeAnotherStateIsLoaded() throws IOException {
        var group = Files.createDirectory(data.resolve("group"));
        var disk = open(group);
        var storage = new SnapshotStorage(true);
        storage.init(disk);
        var stores = new SharedStorage(data, 1L << 30, TOLERANCE).of(List.of(QUEUES));
        stores.place(group);
        var begun = new CountDownLatch(1);
        var goOn = new CountDownLatch(1);
        var ended = new AtomicBoolean();
        var snapshots = snapshots(QUEUES, storage, (_, _) -> {
            begun.countDown();
            await(goOn);
            ended.set(true);
        });

        try (var opened = stores.open(null)) {
            snapshots.loaded(-1);
            snapshots.applied(
                    opened, Replicas.of(List.of(QUEUES), GroupStorage.of(opened)), TermIndex.valueOf(1, 5), 9);
            await(begun);
            Thread.startVirtualThread(() -> {
                pause();
                goOn.countDown();
            });

            snapshots.loaded(8);

            assertThat(ended).isTrue();
            assertThat(snapshots.last()).isEqualTo(8);
        } finally {
            goOn.countDown();
            snapshots.close();
            disk.close();
        }
    }

    /** The coordination group is slow to encode because of its stored results, and its disk may be busy. */
    @Test
    @Timeout(20)
    void aGroupWithoutStoresKeepsApplyingWhileItsSnapshotIsWritten() throws IOException {
        var goOn = new CountDownLatch(1);
        try (var disk = open(Files.createDirectory(data.resolve("group")))) {
            var storage = new SnapshotStorage(false);
            storage.init(disk);
            var snapshots = snapshots(LOCKS, storage, (_, _) -> await(goOn));
            snapshots.loaded(-1);

            snapshots.applied(null, Replicas.of(List.of(LOCKS)), TermIndex.valueOf(1, 5), 9);

            assertThat(snapshots.isUnderWay()).isTrue();
            goOn.countDown();
            snapshots.close();
            assertThat(snapshots.last()).isEqualTo(5);
        }
    }

    @Test
    void snapshotIsWrittenAtTheLimitOfThreads() throws IOException {
        try (var disk = open(Files.createDirectory(data.resolve("group")))) {
            var storage = new SnapshotStorage(false);
            storage.init(disk);
            var snapshots = snapshots(LOCKS, storage, (_, _) -> {});
            snapshots.loaded(-1);

            try (var _ = new ThreadLimit()) {
                snapshots.applied(null, Replicas.of(List.of(LOCKS)), TermIndex.valueOf(1, 5), 9);
            }

            snapshots.close();
            assertThat(snapshots.last()).isEqualTo(5);
        }
    }

    /** In an idle group, only another request can start it. */
    @Test
    void aPostponedSnapshotIsNotUnderWay() throws IOException {
        try (var disk = open(Files.createDirectory(data.resolve("group")))) {
            var storage = new SnapshotStorage(false);
            storage.init(disk);
            var snapshots = snapshots(LOCKS, storage, (_, _) -> {});
            snapshots.loaded(4);
            storage.startSending(4);

            snapshots.want();
            assertThat(snapshots.isUnderWay()).isTrue();
            snapshots.take(null, Replicas.of(List.of(LOCKS)), TermIndex.valueOf(1, 5));
            snapshots.answered();

            assertThat(snapshots.isUnderWay()).isFalse();
            snapshots.close();
            assertThat(snapshots.last()).isEqualTo(4);
        }
    }

    /** A store that stayed frozen would crash the node at the next snapshot. */
    @Test
    void aSnapshotThatFailsAtOnceUnfreezesTheStore() throws IOException {
        var group = Files.createDirectory(data.resolve("group"));
        var stores = new SharedStorage(data, 1L << 30, TOLERANCE).of(List.of(QUEUES));
        try (var disk = open(group)) {
            var storage = new SnapshotStorage(true);
            storage.init(disk);
            stores.place(group);
            var snapshots = snapshots(QUEUES, storage, (_, _) -> {});
            snapshots.loaded(-1);
            var directory = disk.getStorageDir().getStateMachineDir().toPath();
            Files.delete(directory);
            Files.createFile(directory);

            try (var opened = stores.open(null)) {
                snapshots.applied(
                        opened, Replicas.of(List.of(QUEUES), GroupStorage.of(opened)), TermIndex.valueOf(1, 5), 9);
                snapshots.close();

                assertThat(snapshots.last()).isEqualTo(-1);
                assertThatCode(opened::freeze).doesNotThrowAnyException();
            }
        }
    }

    private static BackgroundSnapshots snapshots(
            Primitive<?, ?> primitive, SnapshotStorage storage, BackgroundSnapshots.Listener listener) {
        return new BackgroundSnapshots(
                new ReplicaSnapshots(new Codec(List.of(primitive)), storage, () -> EventFeed.EventId.START),
                storage,
                listener,
                _ -> {},
                new BackgroundSnapshots.Policy(1, 1, TOLERANCE),
                new LogBudget(1 << 30, 1 << 20, 1));
    }

    private static RaftStorage open(Path group) throws IOException {
        RaftStorage disk = StorageImplUtils.newRaftStorage(
                group.toFile(), SizeInBytes.valueOf(0), RaftStorage.StartupOption.FORMAT, CorruptionPolicy.EXCEPTION);
        disk.initialize();
        Files.createDirectories(disk.getStorageDir().getStateMachineDir().toPath());
        return disk;
    }

    private static void pause() {
        try {
            Thread.sleep(200);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}

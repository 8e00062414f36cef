package io.holdfast.raft;

import static io.holdfast.lock.LockPrimitive.LOCKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cluster.EventFeed;
import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Owner;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.disk.SnapshotFile;
import io.holdfast.disk.SnapshotHeader;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.raft.storage.ReplicaSnapshots;
import io.holdfast.raft.storage.SnapshotStorage;
import io.holdfast.replica.LogEntry;
import io.holdfast.replica.Replica;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.testing.Replicas;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes of different versions exchange snapshots during a rolling upgrade. */
class SnapshotLevelTest {

    private static final SessionId WORKER = new SessionId(7, 7);

    @TempDir
    private Path group;

    private final SnapshotStorage storage = new SnapshotStorage(false);
    private final ReplicaSnapshots snapshots =
            new ReplicaSnapshots(new Codec(List.of(LOCKS)), storage, () -> new EventFeed.EventId(3, 1));
    private RaftStorage disk;

    @BeforeEach
    void open() throws IOException {
        disk = StorageImplUtils.newRaftStorage(
                group.toFile(), SizeInBytes.valueOf(0), RaftStorage.StartupOption.FORMAT, CorruptionPolicy.EXCEPTION);
        disk.initialize();
        Files.createDirectories(disk.getStorageDir().getStateMachineDir().toPath());
        storage.init(disk);
    }

    @AfterEach
    void close() throws IOException {
        disk.close();
    }

    private static Replica holding(String lock) {
        var replica = Replicas.of(List.of(LOCKS));
        apply(replica, new OpenSession(WORKER, "worker", 60_000, Map.of()));
        apply(replica, new Acquire(new LockName(lock), new Owner(WORKER, "w"), LockMode.X, 0, 0));
        return replica;
    }

    private static void apply(Replica replica, Command command) {
        var unused = replica.apply(new LogEntry(1_000, List.of(new Request(null, 0, null, command))));
    }

    @Test
    void aSnapshotHasTheFeatureLevelOfItsContent() throws IOException {
        assertThat(levelOf(holding("orders"))).as("with the last event").isEqualTo(FeatureBound.REVISED_RULES);
    }

    private int levelOf(Replica replica) throws IOException {
        var at = TermIndex.valueOf(1, 5);
        var digest = snapshots.write(snapshots.capture(replica, at), at, List.of());
        var contents = SnapshotFile.read(snapshots.fileOf(at));
        assertThat(contents.digest()).isEqualTo(digest);
        var copy = Replicas.of(List.of(LOCKS));
        assertThat(snapshots.read(snapshots.fileOf(at), copy).at()).isEqualTo(at);
        assertThat(copy.machine(LOCKS).lockCount()).isOne();
        return contents.header().featureLevel();
    }

    @Test
    void aSnapshotOfAnUnknownLevelIsRefused() {
        var file = snapshots.fileOf(TermIndex.valueOf(1, 7));
        SnapshotFile.write(
                file, new SnapshotHeader(SnapshotFile.FORMAT, 7, 1, 7, FeatureBound.CURRENT + 1, 0), _ -> {});

        assertThatThrownBy(() -> snapshots.read(file, Replicas.of(List.of(LOCKS))))
                .hasMessageContaining("run the version that wrote it, or a later one");
    }
}

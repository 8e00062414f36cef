package io.holdfast.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotStorageTest {

    private static final SnapshotTrigger.Tolerance HIGH_TOLERANCE =
            new SnapshotTrigger.Tolerance(Duration.ofSeconds(10), 1 << 20, 100);

    @TempDir
    private Path group;

    private final SnapshotStorage storage = new SnapshotStorage(true);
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

    private void take(long index) throws IOException {
        var file = storage.getSnapshotFile(1, index).toPath();
        Files.writeString(file, "state");
        Files.createDirectory(file.resolveSibling("shelf.1_" + index));
        var info = new FileInfo(file, MD5FileUtil.computeAndSaveMd5ForFile(file.toFile()));
        storage.updateLatestSnapshot(new SingleFileSnapshotInfo(info, 1, index));
    }

    private List<Long> kept() throws IOException {
        var kept = new ArrayList<Long>();
        for (long index = 1; index < 10; index++) {
            if (Files.exists(storage.getSnapshotFile(1, index).toPath())) {
                kept.add(index);
            }
        }
        return kept;
    }

    @Test
    void theLastTwoSnapshotsAreKept() throws IOException {
        for (int index = 1; index <= 4; index++) {
            take(index);
            assertThat(storage.retain(HIGH_TOLERANCE)).isEqualTo(2);
        }

        assertThat(kept()).containsExactly(3L, 4L);
    }

    /** A follower that restarts over and over must not fill its leader's disk. */
    @Test
    void aSnapshotThatIsBeingSentIsKeptAndEarlierOnesAreNot() throws IOException {
        take(1);
        take(2);
        take(3);
        var sending = storage.startSending(3);
        take(4);
        take(5);
        take(6);

        storage.retain(HIGH_TOLERANCE);

        assertThat(storage.isSending()).isTrue();
        assertThat(kept()).containsExactly(3L, 4L, 5L, 6L);

        sending.close();
        storage.retain(HIGH_TOLERANCE);

        assertThat(kept()).containsExactly(5L, 6L);
    }
}

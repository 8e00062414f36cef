package io.holdfast.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.disk.LogRepair.Diagnosis;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * How {@link LogRepair} handles damage outside the log: to snapshots, their digests, the vote and the configuration.
 */
class LogRepairSnapshotsTest {

    private static final long NOTHING = DurableIndex.NONE;

    @TempDir
    Path directory;

    private DamagedDataDirectory damagedDataDirectory;
    private GroupFiles files;

    @BeforeEach
    void makeTheGroup() throws IOException {
        damagedDataDirectory = new DamagedDataDirectory(directory.resolve("n2"));
        files = damagedDataDirectory.files;
    }

    private Diagnosis examine(long durableIndex) {
        return damagedDataDirectory.examine(durableIndex);
    }

    @Test
    void aDamagedSnapshotIsSetAsideIfTheLogBeginsBeforeIt() throws IOException {
        files.snapshot(20);
        var newest = files.snapshot(40);
        GroupFiles.flipBit(newest, 30);
        files.open(21, 50, 0);

        assertThat(examine(50)).isEqualTo(new Diagnosis(21, 50, 20, false, true));
        assertThat(newest).doesNotExist();
        assertThat(GroupFiles.md5(newest)).doesNotExist();
        assertThat(files.snapshots.resolve("snapshot.2_40.corrupt")).exists();
        assertThat(files.snapshots.resolve("snapshot.2_40.md5.corrupt")).exists();
        assertThat(examine(50)).isEqualTo(new Diagnosis(21, 50, 20, false, false));
    }

    @Test
    void segmentsCoveredByTheOlderOfTwoSnapshotsAreDeleted() throws IOException {
        var first = files.closed(0, 9);
        var second = files.closed(10, 20);
        var third = files.closed(21, 35);
        files.open(36, 50, 0);
        files.snapshot(40);
        assertThat(examine(50)).isEqualTo(new Diagnosis(0, 50, 40, false, false));

        files.snapshot(25);

        assertThat(examine(50)).isEqualTo(new Diagnosis(21, 50, 40, false, false));
        assertThat(first).doesNotExist();
        assertThat(second).doesNotExist();
        assertThat(third).exists();
    }

    @Test
    void segmentsAfterTheOlderIntactSnapshotStay() throws IOException {
        var first = files.closed(0, 9);
        var second = files.closed(10, 20);
        files.open(21, 50, 0);
        files.snapshot(5);
        files.snapshot(15);
        GroupFiles.flipBit(files.snapshot(40), 30);

        assertThat(examine(50)).isEqualTo(new Diagnosis(0, 50, 15, false, true));
        assertThat(first).exists();
        assertThat(second).exists();
    }

    @Test
    void aDamagedSnapshotIsNotNeededIfTheLogIsComplete() throws IOException {
        GroupFiles.flipBit(files.snapshot(40), 30);
        files.open(0, 50, 0);

        assertThat(examine(50)).isEqualTo(new Diagnosis(0, 50, -1, false, true));
    }

    @Test
    void aDamagedSnapshotIsRejectedIfTheLogBeginsLater() throws IOException {
        var newest = files.snapshot(40);
        GroupFiles.flipBit(newest, 30);
        files.open(21, 50, 0);

        damagedDataDirectory.assertRefused(NOTHING, newest).hasMessageContaining("checksum");
        files.snapshot(19);
        damagedDataDirectory.assertRefused(NOTHING, newest);
    }

    @Test
    void aDamagedSnapshotIsRejectedIfTheLogEndsBeforeIt() throws IOException {
        files.snapshot(20);
        var newest = files.snapshot(40);
        GroupFiles.flipBit(newest, 30);
        files.open(21, 39, 0);

        damagedDataDirectory.assertRefused(NOTHING, newest).hasMessageContaining("ends before it");
    }

    @Test
    void aSnapshotWithAMismatchedFileNameIsDamaged() throws IOException {
        files.snapshot(20);
        Files.copy(files.snapshot(30), files.snapshots.resolve("snapshot.2_40"));
        files.open(0, 50, 0);

        assertThat(examine(50)).isEqualTo(new Diagnosis(0, 50, 30, false, true));
    }

    @Test
    void aMissingOrDamagedDigestIsWrittenAgain() throws IOException {
        var snapshot = files.snapshot(40);
        files.open(41, 50, 0);

        for (var digest :
                new String[] {null, "", "not a digest", "d41d8cd98f00b204e9800998ecf8427e *snapshot.2_40\n"}) {
            Files.deleteIfExists(GroupFiles.md5(snapshot));
            if (digest != null) {
                Files.writeString(GroupFiles.md5(snapshot), digest);
            }

            assertThat(examine(50)).isEqualTo(new Diagnosis(41, 50, 40, false, false));
            assertThat(GroupFiles.md5(snapshot)).content().matches("(?!d41d)[0-9a-f]{32} \\*snapshot\\.2_40\n");
        }
    }

    @Test
    void aMissingOrDamagedVoteIsRejected() throws IOException {
        files.open(0, 20, 0);
        var vote = files.current.resolve("raft-meta");

        for (var content : new String[] {"", "term=\nvotedFor=n1", "term=2", "votedFor=n1", "term=x\nvotedFor=n1"}) {
            Files.writeString(vote, content);
            damagedDataDirectory.assertRefused(NOTHING, vote);
        }
        Files.delete(vote);
        damagedDataDirectory.assertRefused(NOTHING, vote).hasMessageContaining("missing");
        files.vote(1);
        damagedDataDirectory.assertRefused(NOTHING, vote).hasMessageContaining("term 1");
        files.vote(3);
        assertThat(examine(20).lastIndex()).isEqualTo(20);
    }

    @Test
    void aDamagedConfigurationIsRejected() throws IOException {
        files.open(0, 20, 0);
        var configuration = files.current.resolve("raft-meta.conf");

        for (var content : new byte[][] {{}, {0x08, 0x01}, {0x22, 0x09, 0x00}, {0x08, 0x01, 0x22, 0x02, 0x0a}}) {
            Files.write(configuration, content);
            damagedDataDirectory.assertRefused(NOTHING, configuration);
        }
    }

    @Test
    void theConfigurationMayBeMissingOnlyIfTheLogIsComplete() throws IOException {
        var configuration = files.current.resolve("raft-meta.conf");
        Files.delete(configuration);
        files.open(0, 20, 0);

        assertThat(examine(20).lastIndex()).isEqualTo(20);

        files.snapshot(10);
        damagedDataDirectory.assertRefused(NOTHING, configuration).hasMessageContaining("missing");
    }

    @Test
    void anInterruptedFirstStartIsAccepted() throws IOException {
        Files.delete(files.current.resolve("raft-meta.conf"));
        Files.move(files.current.resolve("raft-meta"), files.current.resolve("raft-meta.tmp"));

        assertThat(examine(NOTHING).lastIndex()).isEqualTo(-1);
    }
}

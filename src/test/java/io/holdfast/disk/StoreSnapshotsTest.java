package io.holdfast.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.disk.LogRepair.Diagnosis;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots with database files: what a crash at any step leaves, and how {@link LogRepair} handles missing files. */
class StoreSnapshotsTest {

    private static final byte[] ALL = {-1, -1, -1};
    private static final byte[] VALUE = new byte[2_000];

    @TempDir
    Path directory;

    private DamagedDataDirectory damagedDataDirectory;
    private GroupFiles files;
    private StoredRows group;

    @BeforeEach
    void makeTheGroup() throws IOException {
        damagedDataDirectory = new DamagedDataDirectory(directory.resolve("n2"));
        files = damagedDataDirectory.files;
        group = new StoredRows(damagedDataDirectory.dataDir);
    }

    @AfterEach
    void close() {
        group.close();
    }

    /** Creates a snapshot at the given index, with a database whose row count equals the index. */
    private Path snapshot(int index) throws IOException {
        var file = files.snapshots.resolve("snapshot.2_" + index);
        writeDatabase(file, index);
        SnapshotFile.write(
                file,
                new SnapshotHeader(SnapshotFile.FORMAT, index, 2, index, 1, index),
                StoreFiles.list(StoreFiles.of(file)),
                sections -> sections.section(0, 1));
        return file;
    }

    private void writeDatabase(Path file, int rows) {
        try (var storage = group.open()) {
            for (int i = 0; i < rows; i++) {
                storage.of(StoredRows.PRIMITIVE).put(StoredRows.key(i), VALUE);
            }
            storage.freeze();
            storage.writeTo(StoreFiles.of(file));
        }
    }

    private int rowsOf(Path snapshot) {
        try (var storage = group.open(snapshot)) {
            return StoredRows.rows(storage.of(StoredRows.PRIMITIVE)).size();
        }
    }

    private Diagnosis start() throws IOException {
        SnapshotCleanup.undoReplacement(files.group);
        var diagnosis = damagedDataDirectory.examine(50);
        SnapshotCleanup.remove(files.group);
        return diagnosis;
    }

    private List<String> names() throws IOException {
        try (var all = Files.list(files.snapshots)) {
            return all.map(file -> file.getFileName().toString())
                    .filter(name -> !name.endsWith(".md5"))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void theDigestDoesNotDependOnTheDatabaseFiles() throws IOException {
        var file = snapshot(20);

        var contents = SnapshotFile.read(file);
        var onHeap = SnapshotFile.write(
                files.snapshots.resolve("other"), contents.header(), sections -> sections.section(0, 1));

        assertThat(contents.databaseFiles()).extracting(StoreFile::name).contains("CURRENT");
        assertThat(contents.sections()).hasSize(1);
        assertThat(contents.digest()).isEqualTo(onHeap);
    }

    @Test
    void aCrashWhileTheDatabaseIsCopiedKeepsThePreviousSnapshot() throws IOException {
        snapshot(20);
        files.open(10, 50, 0);
        writeDatabase(files.snapshots.resolve("snapshot.2_40"), 40);
        Files.createDirectory(files.snapshots.resolve("shelf.2_45.tmp"));

        assertThat(start()).isEqualTo(new Diagnosis(10, 50, 20, false, false));

        assertThat(names()).containsExactly("shelf.2_20", "snapshot.2_20");
        assertThat(rowsOf(files.snapshots.resolve("snapshot.2_20"))).isEqualTo(20);
    }

    @Test
    void aCrashBeforeTheSnapshotIsRenamedKeepsThePreviousSnapshot() throws IOException {
        snapshot(20);
        files.open(10, 50, 0);
        var unnamed = snapshot(40);
        Files.move(unnamed, unnamed.resolveSibling("snapshot.2_40.tmp"));

        assertThat(start()).isEqualTo(new Diagnosis(10, 50, 20, false, false));

        assertThat(names()).containsExactly("shelf.2_20", "snapshot.2_20");
    }

    @Test
    void aCrashAfterTheSnapshotIsRenamedKeepsTheNewSnapshot() throws IOException {
        snapshot(20);
        files.open(10, 50, 0);
        var newest = snapshot(40);

        assertThat(start()).isEqualTo(new Diagnosis(10, 50, 40, false, false));

        assertThat(rowsOf(newest)).isEqualTo(40);
    }

    @Test
    void aCrashWhileAnOldSnapshotIsRemovedLeavesTheOthers() throws IOException {
        var old = snapshot(20);
        snapshot(30);
        snapshot(40);
        files.open(10, 50, 0);
        Files.delete(old);
        Files.delete(StoreFiles.of(old).resolve("CURRENT"));

        assertThat(start()).isEqualTo(new Diagnosis(10, 50, 40, false, false));

        assertThat(names()).containsExactly("shelf.2_30", "shelf.2_40", "snapshot.2_30", "snapshot.2_40");
    }

    @Test
    void theLiveDatabaseIsRestoredFromTheSnapshotAfterACrash() throws IOException {
        var newest = snapshot(40);
        files.open(10, 50, 0);
        var crashed = group.open(newest);
        crashed.of(StoredRows.PRIMITIVE).removeRange(new byte[0], ALL);
        crashed.of(StoredRows.PRIMITIVE).put(StoredRows.key(7), VALUE);
        Files.createDirectories(group.live().resolve("99"));

        try (var restarted = new StoredRows(damagedDataDirectory.dataDir);
                var storage = restarted.open(newest)) {
            assertThat(StoredRows.rows(storage.of(StoredRows.PRIMITIVE))).hasSize(40);
            assertThat(group.live().resolve("99")).doesNotExist();
        }
        crashed.close();
    }

    @Test
    void withoutASnapshotTheDatabaseIsEmpty() {
        var crashed = group.open();
        crashed.of(StoredRows.PRIMITIVE).put(StoredRows.key(7), VALUE);

        try (var restarted = new StoredRows(damagedDataDirectory.dataDir);
                var storage = restarted.open()) {
            assertThat(StoredRows.rows(storage.of(StoredRows.PRIMITIVE))).isEmpty();
        }
        crashed.close();
    }

    @Test
    void aCrashDuringSnapshotInstallationRestoresTheOldSnapshots() throws IOException {
        var old = snapshot(20);
        files.open(10, 50, 0);
        Files.createDirectories(files.group.resolve("tmp/snapshot-1234/shelf.2_90"));
        Files.move(files.snapshots, files.group.resolve("sm.tmp20261122_120000_000"));

        assertThat(start()).isEqualTo(new Diagnosis(10, 50, 20, false, false));

        assertThat(rowsOf(old)).isEqualTo(20);
        assertThat(files.group.resolve("tmp")).doesNotExist();
    }

    @Test
    void aCrashBeforeTheOldSnapshotsAreRemovedKeepsTheReceivedOnes() throws IOException {
        snapshot(20);
        Files.move(files.snapshots, files.group.resolve("sm.tmp20261122_120000_000"));
        Files.createDirectory(files.snapshots);
        var received = snapshot(60);

        assertThat(start()).isEqualTo(new Diagnosis(-1, -1, 60, false, false));

        assertThat(rowsOf(received)).isEqualTo(60);
        assertThat(files.group.resolve("sm.tmp20261122_120000_000")).doesNotExist();
    }

    @Test
    void anAbandonedSnapshotTransferIsRemovedWhileAnotherRuns() throws IOException {
        var givenUp = Files.createDirectories(files.group.resolve("tmp/snapshot-1"));
        Files.setLastModifiedTime(givenUp, FileTime.from(Instant.now().minus(Duration.ofHours(1))));
        var underWay = Files.createDirectories(files.group.resolve("tmp/snapshot-2/shelf.2_90"));

        SnapshotCleanup.removeAbandoned(files.group, Duration.ofMinutes(5));

        assertThat(givenUp).doesNotExist();
        assertThat(underWay).exists();
    }

    @Test
    void aSnapshotWithoutOneOfItsFilesIsDamaged() throws IOException {
        snapshot(20);
        var newest = snapshot(40);
        files.open(10, 50, 0);
        Files.delete(fileOf(newest, ".blob"));

        assertThat(start()).isEqualTo(new Diagnosis(10, 50, 20, false, true));

        assertThat(names())
                .containsExactly("shelf.2_20", "shelf.2_40.corrupt", "snapshot.2_20", "snapshot.2_40.corrupt");
    }

    @Test
    void aSnapshotWithAShortFileIsRejectedIfTheLogBeginsLater() throws IOException {
        var newest = snapshot(40);
        files.open(30, 50, 0);
        Files.write(fileOf(newest, ".sst"), new byte[100]);

        damagedDataDirectory.assertRefused(DurableIndex.NONE, newest).hasMessageContaining("100 bytes instead of");
    }

    @Test
    void aDamagedRowIsNeverReturnedAndStopsTheNode() throws IOException {
        var newest = snapshot(40);
        var bodies = fileOf(newest, ".blob");
        GroupFiles.flipBit(bodies, Files.size(bodies) / 2);

        try (var storage = group.open(newest)) {
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 40; i++) {
                            assertThat(storage.of(StoredRows.PRIMITIVE).get(StoredRows.key(i)))
                                    .isEqualTo(VALUE);
                        }
                    })
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("are damaged")
                    .hasMessageContaining("move the content of");
            assertThat(group.failures()).isNotEmpty();
            assertThatThrownBy(() -> storage.of(StoredRows.PRIMITIVE).put(StoredRows.key(1), VALUE))
                    .isInstanceOf(UncheckedIOException.class);
        }
    }

    private static Path fileOf(Path snapshot, String suffix) {
        var directory = StoreFiles.of(snapshot);
        return StoreFiles.list(directory).stream()
                .map(StoreFile::name)
                .filter(name -> name.endsWith(suffix))
                .map(directory::resolve)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aFailedSnapshotLeavesTheDatabaseUsable() throws IOException {
        try (var storage = group.open()) {
            var store = storage.of(StoredRows.PRIMITIVE);
            store.put(StoredRows.key(1), VALUE);
            var taken = Files.createDirectory(group.snapshots().resolve("shelf.1_1"));

            storage.freeze();
            store.put(StoredRows.key(2), VALUE);
            assertThatThrownBy(() -> storage.writeTo(taken)).isInstanceOf(UncheckedIOException.class);

            store.put(StoredRows.key(3), VALUE);
            assertThat(StoredRows.rows(store)).hasSize(3);
            assertThat(group.failures()).isEmpty();
        }
    }
}

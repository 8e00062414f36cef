package io.holdfast.disk;

import static io.holdfast.disk.StoredRows.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;

/** Tests the store beyond the sizes, counts and ages at which its behaviour changes. */
@Concurrent
class StoreThresholdsTest {

    private final byte[] large = new byte[1 << 20];
    private StoredRows group;
    private RocksStorage storage;
    private RocksKeyValueStore store;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        new Random(1).nextBytes(large);
        group = new StoredRows(directory);
        Files.createDirectories(group.snapshots());
        storage = group.open();
        store = storage.of(StoredRows.PRIMITIVE);
    }

    @AfterEach
    void close() {
        storage.close();
        group.close();
    }

    @Test
    void writerWaitsForTheSnapshotOnceTheOverlayIsFull() {
        int rows = (int) (WriteOverlay.BYTES_MAX / large.length);
        storage.freeze();
        for (int i = 0; i < rows; i++) {
            store.put(key(i), large);
        }
        var removal = new FutureTask<>(() -> store.remove(key(rows - 1)), true);
        var writer = Thread.ofPlatform().daemon().start(removal);
        Eventually.until(() -> writer.getState() == Thread.State.WAITING);
        assertThat(store.get(key(rows - 1))).isEqualTo(large);

        storage.writeTo(StoreFiles.of(group.snapshot(1)));

        assertThat(removal).succeedsWithin(Duration.ofMinutes(1));
        assertThat(store.get(key(rows - 1))).isNull();
        assertThat(store.get(key(0))).isEqualTo(large);
        try (var restored = group.open(group.snapshot(1))) {
            assertThat(StoredRows.rows(restored.of(StoredRows.PRIMITIVE))).isEmpty();
        }
    }

    /** Like a backlog that is deleted after many temporary queues. */
    @Test
    void spaceOfALargeRangeIsFreedAfterManySmallRanges() {
        int rows = 30_000;
        var value = Arrays.copyOf(large, 1_024);
        // Compactions discard the small deletions, because they overlap these rows.
        store.put(key(0), value);
        store.put(key(2 * rows), key(1));
        moveToLastLevel();
        for (int i = 0; i < RemovedRanges.RANGES_MAX; i++) {
            store.removeRange(key(rows + 2 * i + 1), key(rows + 2 * i + 2));
        }
        moveToLastLevel();
        for (int i = 0; i < rows; i++) {
            store.put(key(i), value);
        }
        moveToLastLevel();
        Eventually.until(storage::tidy);
        assertThat(property("total-blob-file-size")).isGreaterThan((long) rows * value.length);

        store.removeRange(key(0), key(rows));

        Eventually.until(
                () -> storage.tidy() && property("total-blob-file-size") == 0,
                () -> property("total-blob-file-size") + " bytes remain");
    }

    /** RocksDB compacts tables above the last level after 30 days, which this test reduces to a second. */
    @Test
    void compactionOfOldTablesKeepsAllRows() {
        store.put(key(15), large);
        moveToLastLevel();
        for (int i = 0; i < 3; i++) {
            store.removeRange(key(10), key(20));
            store.put(key(i), new byte[1_000]);
            store.put(key(10 + i), key(i));
            storage.freeze();
            storage.writeTo(StoreFiles.of(group.snapshot(i)));
        }
        var rows = StoredRows.rows(store);
        assertThat(property("num-files-at-level0")).isEqualTo(3);

        // Each change of the options makes RocksDB check the ages.
        Eventually.until(() -> storage.using(database -> {
            database.setOptions(MutableColumnFamilyOptions.builder().setTtl(2).build());
            database.setOptions(MutableColumnFamilyOptions.builder().setTtl(1).build());
            return property("num-files-at-level0") == 0;
        }));

        assertThat(StoredRows.rows(store)).hasSize(4).isEqualTo(rows);
    }

    /** The triggers are reduced to 9 and 10 tables. RocksDB ignores them while compactions are disabled. */
    @Test
    void writesAreSlowedAndStoppedUntilLevelZeroIsCompacted() throws RocksDBException {
        var database = storage.using(opened -> opened);
        var options = MutableColumnFamilyOptions.builder();
        database.setOptions(options.setDisableAutoCompactions(true).build());
        try (var flush = new FlushOptions()) {
            for (int i = 0; i < 10; i++) {
                store.put(key(i), key(i));
                database.flush(flush);
            }
        }
        var write = new FutureTask<>(() -> store.put(key(10), key(10)), true);
        database.pauseBackgroundWork();
        try {
            options.setDisableAutoCompactions(false);
            database.setOptions(options.setLevel0SlowdownWritesTrigger(9).build());
            assertThat(property("actual-delayed-write-rate")).isPositive();
            store.put(key(0), key(1));

            database.setOptions(options.setLevel0StopWritesTrigger(10).build());
            assertThat(property("is-write-stopped")).isOne();
            var writer = Thread.ofPlatform().daemon().start(write);
            Eventually.until(() -> Arrays.toString(writer.getStackTrace()).contains("RocksDB.put(Native"));
            assertThat(store.get(key(0))).isEqualTo(key(1));
            assertThat(write).isNotDone();
        } finally {
            database.continueBackgroundWork();
        }

        assertThat(write).succeedsWithin(Duration.ofMinutes(1));
        assertThat(StoredRows.rows(store)).hasSize(11);
        assertThat(group.failures()).isEmpty();
    }

    private void moveToLastLevel() {
        var unused = storage.using(database -> {
            database.compactRange();
            return true;
        });
    }

    private long property(String name) {
        return Long.parseLong(storage.using(database -> database.getProperty("rocksdb." + name)));
    }
}

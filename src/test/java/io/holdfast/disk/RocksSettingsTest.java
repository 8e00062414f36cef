package io.holdfast.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

@Slow
class RocksSettingsTest {

    /** Headers of this size stay in the tables, and fill about ten of them. */
    private static final byte[] HEADER = new byte[500];

    private static final int MESSAGES = 320_000;
    private static final int TAKEN = 4_000;

    @Test
    void takingFromTheHeadOfABacklogDoesNotCopyItsHeaders(@TempDir Path directory) throws RocksDBException {
        try (var memory = new StoreMemory(StoredRows.HEAP_BYTES);
                var settings = new RocksSettings(memory.shared());
                var database = RocksDB.open(settings.options(), directory.toString());
                var unlogged = new WriteOptions().setDisableWAL(true);
                var flush = new FlushOptions().setWaitForFlush(true)) {
            for (int i = 0; i < MESSAGES; i++) {
                database.put(unlogged, key('h', i), HEADER);
                database.put(unlogged, key('p', i), new byte[1]);
            }
            database.compactRange();
            var before = tables(database);

            for (int i = 0; i < TAKEN; i++) {
                database.delete(unlogged, key('h', i));
                database.delete(unlogged, key('p', i));
            }
            database.flush(flush);
            Eventually.until(() -> database.getLiveFilesMetaData().stream().allMatch(file -> file.numDeletions() == 0));

            assertThat(tables(database)).filteredOn(before::contains).hasSizeGreaterThan(before.size() / 2);
        }
    }

    /** Each flush records its first and last key, so long keys stand for many flushes. */
    @Test
    void manifestDoesNotGrowWithUptime(@TempDir Path directory) throws RocksDBException {
        try (var memory = new StoreMemory(StoredRows.HEAP_BYTES);
                var settings = new RocksSettings(memory.shared());
                var database = RocksDB.open(settings.options(), directory.toString());
                var flush = new FlushOptions().setWaitForFlush(true)) {
            for (int i = 0; i < 400; i++) {
                database.put(new byte[4_096], HEADER);
                database.flush(flush);
            }

            assertThat(database.getLiveFiles().manifestFileSize).isLessThan(3L << 20);
        }
    }

    private static byte[] key(char kind, int number) {
        return ByteBuffer.allocate(5).put((byte) kind).putInt(number).array();
    }

    private static List<String> tables(RocksDB database) {
        return database.getLiveFilesMetaData().stream()
                .map(LiveFileMetaData::fileName)
                .toList();
    }
}

package io.holdfast.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.KeyValueStore;
import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import org.rocksdb.HistogramType;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.Statistics;

/**
 * Runs a {@link StoreWorkload} on a database with scaled-down files, and compares it with a map. Each generation opens
 * the snapshot of the previous one, so generations can run in different processes.
 */
final class StoreStress {

    private static final int SCALE = 128;
    private static final int STEPS = 100;

    /** The last steps of a generation overlap with its snapshot, and the next one repeats them, as from a log. */
    private static final int STEPS_WHILE_FROZEN = 5;

    private StoreStress() {}

    /** Runs one generation with the library of a release. It moves no blobs, on which RocksDB 11.8.1 fails. */
    static void main(String[] arguments) throws IOException {
        runGeneration(Path.of(arguments[0]), Long.parseLong(arguments[1]), Integer.parseInt(arguments[2]), false);
        System.out.println("passed with rocksdbjni-" + RocksDB.rocksdbVersion() + ".jar");
    }

    /** Returns the number of compactions. */
    static long runGeneration(Path directory, long seed, int generation, boolean movesBlobs) throws IOException {
        var model = new InMemoryKeyValueStore();
        var onModel = new StoreWorkload(seed);
        var onStore = new StoreWorkload(seed);
        var skipped = new InMemoryKeyValueStore();
        for (int step = 0; step < generation * STEPS; step++) {
            onModel.step(model);
            onStore.step(skipped);
        }
        var live = Files.createDirectory(directory.resolve("live"));
        if (generation > 0) {
            StoreFiles.link(directory.resolve("snapshot-" + (generation - 1)), live);
        }
        try (var memory = new StoreMemory(StoredRows.HEAP_BYTES / SCALE);
                var settings = new RocksSettings(memory.shared());
                var statistics = new Statistics()) {
            scaleDown(settings.options().setStatistics(statistics).setEnableBlobGarbageCollection(movesBlobs));
            try (var storage = RocksStorage.open(live, settings, memory.shared().heapBytes(), "", _ -> {})) {
                var store = storage.of(StoredRows.PRIMITIVE);
                assertSameRows(store, model);
                for (int step = 0; step < STEPS + STEPS_WHILE_FROZEN; step++) {
                    if (step == STEPS) {
                        storage.freeze();
                    }
                    onModel.step(model);
                    onStore.step(store);
                    if (step % 5 == 0) {
                        Eventually.until(storage::tidy);
                    }
                }
                storage.writeTo(directory.resolve("snapshot-" + generation));
                assertSameRows(store, model);
            }
            return statistics.getHistogramData(HistogramType.COMPACTION_TIME).getCount();
        }
    }

    private static void scaleDown(Options options) {
        options.setWriteBufferSize(options.writeBufferSize() / SCALE)
                .setBlobFileSize(options.blobFileSize() / SCALE)
                .setTargetFileSizeBase(options.targetFileSizeBase() / SCALE)
                .setMaxBytesForLevelBase(options.maxBytesForLevelBase() / SCALE)
                .setMaxCompactionBytes(options.maxCompactionBytes() / SCALE)
                .setMaxManifestFileSize(options.maxManifestFileSize() / SCALE)
                .setMemtableMaxRangeDeletions(options.memtableMaxRangeDeletions() / SCALE)
                .setMaxOpenFiles(options.maxOpenFiles() / SCALE);
    }

    private static void assertSameRows(KeyValueStore store, KeyValueStore model) {
        var keys = keys(model);
        assertThat(keys(store)).isDeepEqualTo(keys);
        for (var key : keys) {
            assertThat(store.get(key)).isEqualTo(model.get(key));
        }
    }

    private static byte[][] keys(KeyValueStore store) {
        var keys = new ArrayList<byte[]>();
        store.scan(new byte[0], new byte[] {-1}, (key, _) -> keys.add(key));
        return keys.toArray(byte[][]::new);
    }
}

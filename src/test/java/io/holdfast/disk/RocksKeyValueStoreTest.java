package io.holdfast.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.KeyValueStore;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** The store on disk behaves like the one on the heap. */
@Randomized
@Concurrent
class RocksKeyValueStoreTest {

    private static final int KEYS = 300;
    private static final int OPERATIONS = 1_500;
    private static final int LARGE = 3_000;

    @TempDir
    Path dataDir;

    private StoredRows group;

    @BeforeEach
    void open() throws IOException {
        group = new StoredRows(dataDir);
        Files.createDirectories(group.snapshots());
    }

    @AfterEach
    void close() {
        group.close();
    }

    static Stream<Named<Long>> seeds() {
        return Seeds.count(3).thorough(12).soak(300).arguments();
    }

    @Test
    void aRowStaysUntilItIsRemoved() {
        try (var storage = group.open()) {
            var store = storage.of(StoredRows.PRIMITIVE);
            var large = new byte[100_000];
            large[99_999] = 7;

            store.put(StoredRows.key(1), new byte[0]);
            store.put(StoredRows.key(2), large);

            assertThat(store.get(StoredRows.key(1))).isEmpty();
            assertThat(store.get(StoredRows.key(2))).isEqualTo(large);
            store.remove(StoredRows.key(2));
            assertThat(store.get(StoredRows.key(2))).isNull();
        }
    }

    /** Each range deletion slows down reads while it is in the write buffer. */
    @Test
    void manyRemovedRangesAreFlushed() {
        try (var storage = group.open()) {
            var store = storage.of(StoredRows.PRIMITIVE);
            for (int i = 0; i < 1_000; i += 2) {
                store.removeRange(StoredRows.key(i), StoredRows.key(i + 1));
            }

            Eventually.until(() -> StoreFiles.list(storage.directory()).stream()
                    .anyMatch(file -> file.name().endsWith(".sst")));
        }
    }

    @Test
    void rowsThatAreInsertedAndRemovedNeverReachTheFiles() {
        try (var storage = group.open()) {
            var store = storage.of(StoredRows.PRIMITIVE);
            var value = new byte[100_000];
            for (int i = 0; i < 2 * InsertBuffer.bytesMax(StoredRows.HEAP_BYTES) / value.length; i++) {
                store.insert(StoredRows.key(i), value);
                store.put(StoredRows.key(i), value);
                store.remove(StoredRows.key(i));
            }
            var copy = StoreFiles.of(group.snapshot(1));
            storage.freeze();
            storage.writeTo(copy);

            assertThat(StoreFiles.list(copy)).noneMatch(file -> file.name().matches(".*\\.(sst|blob)"));
        }
    }

    @Test
    void snapshotIncludesRowsThatOverflowedTheBuffer() {
        try (var storage = group.open()) {
            var store = storage.of(StoredRows.PRIMITIVE);
            var value = new byte[100_000];
            int rows = (int) (2 * InsertBuffer.bytesMax(StoredRows.HEAP_BYTES) / value.length);
            for (int i = 0; i < rows; i++) {
                store.insert(StoredRows.key(i), value);
            }
            storage.freeze();
            storage.writeTo(StoreFiles.of(group.snapshot(1)));

            try (var restored = group.open(group.snapshot(1))) {
                for (int i = 0; i < rows; i++) {
                    assertThat(restored.of(StoredRows.PRIMITIVE).get(StoredRows.key(i)))
                            .hasSameSizeAs(value);
                }
            }
        }
    }

    @Test
    void primitivesDoNotSeeOneAnothersRows() {
        try (var storage = group.open()) {
            storage.of(6).put(StoredRows.key(1), new byte[] {6});
            storage.of(7).put(StoredRows.key(1), new byte[] {7});

            storage.of(6).removeRange(new byte[0], new byte[] {-1, -1, -1});

            assertThat(storage.of(6).get(StoredRows.key(1))).isNull();
            assertThat(StoredRows.rows(storage.of(6))).isEmpty();
            assertThat(storage.of(7).get(StoredRows.key(1))).containsExactly(7);
            assertThat(StoredRows.rows(storage.of(7))).containsExactly("0001=07");
        }
    }

    @Test
    void aScanEndsWhenItsVisitorReturnsFalse() {
        try (var storage = group.open()) {
            var store = storage.of(StoredRows.PRIMITIVE);
            for (int i = 0; i < 10; i++) {
                store.put(StoredRows.key(i), new byte[] {(byte) i});
            }

            var seen = new ArrayList<Byte>();
            store.scan(StoredRows.key(2), StoredRows.key(9), (key, value) -> {
                seen.add(value[0]);
                return seen.size() < 3;
            });

            assertThat(seen).containsExactly((byte) 2, (byte) 3, (byte) 4);
        }
    }

    @Test
    void aClosedDatabaseRejectsCalls() {
        var storage = group.open();
        var store = storage.of(StoredRows.PRIMITIVE);
        storage.close();
        // Closing a second time has no effect.
        storage.close();

        assertThatIllegalStateException().isThrownBy(() -> store.get(StoredRows.key(1)));
        assertThat(group.live()).isEmptyDirectory();
        assertThat(group.failures()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theRocksStoreBehavesLikeTheInMemoryStore(long seed) {
        var draw = new SeededRandom(seed);
        try (var storage = group.open()) {
            var disk = storage.of(StoredRows.PRIMITIVE);
            var heap = new InMemoryKeyValueStore();

            for (int i = 0; i < OPERATIONS; i++) {
                change(draw, disk, heap);
                compare(draw, disk, heap);
            }

            assertThat(StoredRows.rows(disk)).isEqualTo(StoredRows.rows(heap));
        }
    }

    /**
     * While a snapshot is written, writes are buffered on the heap, and the snapshot contains the rows as of its
     * start.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    void aSnapshotHoldsTheRowsFromWhenItWasStarted(long seed) throws Exception {
        var draw = new SeededRandom(seed);
        try (var storage = group.open()) {
            var disk = storage.of(StoredRows.PRIMITIVE);
            var heap = new InMemoryKeyValueStore();
            for (int index = 1; index <= 5; index++) {
                for (int i = draw.below(OPERATIONS / 2); i > 0; i--) {
                    change(draw, disk, heap);
                }
                var then = StoredRows.copy(heap);
                storage.freeze();
                for (int i = draw.below(100); i > 0; i--) {
                    change(draw, disk, heap);
                    compare(draw, disk, heap);
                }
                var snapshot = group.snapshot(index);
                var writing = new FutureTask<@Nullable Void>(() -> storage.writeTo(StoreFiles.of(snapshot)), null);
                Thread.startVirtualThread(writing);
                while (!writing.isDone()) {
                    change(draw, disk, heap);
                    compare(draw, disk, heap);
                }
                writing.get();

                assertThat(StoredRows.rows(disk)).isEqualTo(StoredRows.rows(heap));
                try (var restored = group.open(snapshot)) {
                    assertThat(StoredRows.rows(restored.of(StoredRows.PRIMITIVE)))
                            .isEqualTo(StoredRows.rows(then));
                }
            }
        }
        assertThat(group.failures()).isEmpty();
    }

    private static void change(SeededRandom draw, KeyValueStore disk, KeyValueStore heap) {
        var key = StoredRows.key(draw.below(KEYS));
        if (draw.percent(60)) {
            var value = new byte[draw.percent(20) ? draw.below(LARGE) : draw.below(60)];
            for (int i = 0; i < value.length; i += 17) {
                value[i] = (byte) draw.bits();
            }
            if (heap.get(key) == null && draw.percent(50)) {
                StoredRows.both(disk, heap, keyValueStore -> keyValueStore.insert(key, value));
            } else {
                StoredRows.both(disk, heap, keyValueStore -> keyValueStore.put(key, value));
            }
        } else if (draw.percent(95)) {
            StoredRows.both(disk, heap, keyValueStore -> keyValueStore.remove(key));
        } else {
            var to = StoredRows.key(draw.below(KEYS));
            StoredRows.both(disk, heap, keyValueStore -> {
                if (Arrays.compareUnsigned(key, to) <= 0) {
                    keyValueStore.removeRange(key, to);
                }
            });
        }
    }

    private static void compare(SeededRandom draw, KeyValueStore disk, KeyValueStore heap) {
        var key = StoredRows.key(draw.below(KEYS));
        assertThat(StoredRows.text(disk.get(key))).isEqualTo(StoredRows.text(heap.get(key)));
        if (draw.percent(5)) {
            var to = StoredRows.key(Math.min(KEYS, draw.below(KEYS) + 20));
            if (Arrays.compareUnsigned(key, to) <= 0) {
                assertThat(StoredRows.rows(disk, key, to)).isEqualTo(StoredRows.rows(heap, key, to));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "IOError, Input/output error, repair the disk",
        "IOError, No such file or directory, recreates them",
        "InvalidArgument, unknown option, recreates them",
        "Corruption, checksum mismatch, rejoin"
    })
    void remedyDependsOnTheError(Status.Code code, String reason, String remedy) {
        var error = new RocksDBException(reason, new Status(code, Status.SubCode.None, reason));

        assertThat(RocksStorage.failure(dataDir, "rejoin", error)).hasMessageContainingAll(reason, remedy);
    }
}

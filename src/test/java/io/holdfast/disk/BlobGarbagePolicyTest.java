package io.holdfast.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A large database moves its values to other blob files only if that frees space. */
@Slow
@Concurrent
class BlobGarbagePolicyTest {

    private static final int VALUE_BYTES = 8_192;

    /** The number of values at which a database counts as large. */
    private static final int VALUES = (int) (1.25 * BlobGarbagePolicy.SMALL_BYTES / VALUE_BYTES);

    @TempDir
    Path dataDir;

    private final SplittableRandom random = new SplittableRandom(1);
    private StoredRows group;
    private RocksStorage storage;

    @BeforeEach
    void open() {
        group = new StoredRows(dataDir);
        storage = group.open();
        put(0, VALUES);
        // Taking a snapshot flushes all values to files, which the policy examines.
        storage.freeze();
        storage.writeTo(dataDir.resolve("copy"));
        Eventually.until(storage::tidy);
    }

    @AfterEach
    void close() {
        storage.close();
        group.close();
    }

    @Test
    void aGrowingBacklogDoesNotRewriteOldValues() {
        var before = blobFiles();

        put(VALUES, 2 * VALUES);
        Eventually.until(storage::tidy);

        assertThat(blobFiles()).containsAll(before);
    }

    @Test
    void aFewLiveValuesDoNotRetainAllBlobFiles() {
        long before = StoreFiles.bytes(storage.directory());
        IntPredicate stays = number -> number % 100 == 0;

        var store = storage.of(StoredRows.PRIMITIVE);
        for (int i = 0; i < VALUES; i++) {
            if (!stays.test(i)) {
                store.remove(key(i));
            }
        }

        Eventually.until(() -> storage.tidy() && StoreFiles.bytes(storage.directory()) < before / 10);
        for (int i = 0; i < VALUES; i++) {
            assertThat(store.get(key(i)) != null).as("value %d", i).isEqualTo(stays.test(i));
        }
    }

    private void put(int from, int to) {
        var store = storage.of(StoredRows.PRIMITIVE);
        for (int i = from; i < to; i++) {
            var value = new byte[VALUE_BYTES];
            random.nextBytes(value);
            store.put(key(i), value);
        }
    }

    /** Spreads the values over four ranges of keys, like the messages of four shards. */
    private static byte[] key(int number) {
        return new byte[] {(byte) (number % 4), (byte) (number >> 8), (byte) number};
    }

    private List<String> blobFiles() {
        return StoreFiles.list(storage.directory()).stream()
                .map(StoreFile::name)
                .filter(name -> name.endsWith(".blob"))
                .toList();
    }
}

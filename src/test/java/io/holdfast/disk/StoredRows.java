package io.holdfast.disk;

import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.KeyValueStore;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The database of a group in a test's directory, and its snapshots. */
final class StoredRows implements AutoCloseable {

    static final int PRIMITIVE = 6;

    private final Path group;
    static final long HEAP_BYTES = 1L << 30;

    private final StoreMemory memory = new StoreMemory(HEAP_BYTES);
    private final List<UncheckedIOException> failures = new ArrayList<>();
    private final StoreDirectory directory;

    StoredRows(Path dataDir) {
        this.group = dataDir.resolve("raft/group");
        this.directory = new StoreDirectory(group, dataDir, memory, failures::add);
    }

    RocksStorage open() {
        return directory.open(null);
    }

    RocksStorage open(Path snapshot) {
        return directory.open(snapshot);
    }

    List<UncheckedIOException> failures() {
        return failures;
    }

    /** The path of a snapshot's file, which need not exist. */
    Path snapshot(long index) {
        return snapshots().resolve("snapshot.1_" + index);
    }

    Path snapshots() {
        return group.resolve("sm");
    }

    Path live() {
        return group.resolve("shelf");
    }

    static byte[] key(int number) {
        return new byte[] {(byte) (number >> 8), (byte) number};
    }

    static List<String> rows(KeyValueStore keyValueStore) {
        return rows(keyValueStore, new byte[0], new byte[] {-1, -1, -1});
    }

    static List<String> rows(KeyValueStore keyValueStore, byte[] from, byte[] to) {
        var rows = new ArrayList<String>();
        keyValueStore.scan(from, to, (key, value) -> rows.add(text(key) + "=" + text(value)));
        return rows;
    }

    static String text(byte @Nullable [] bytes) {
        return bytes == null ? "nothing" : HexFormat.of().formatHex(bytes);
    }

    static InMemoryKeyValueStore copy(KeyValueStore keyValueStore) {
        var copy = new InMemoryKeyValueStore();
        keyValueStore.scan(new byte[0], new byte[] {-1, -1, -1}, (key, value) -> {
            copy.put(key, value);
            return true;
        });
        return copy;
    }

    /** Applies the same change to both stores. */
    static void both(KeyValueStore one, KeyValueStore other, Consumer<KeyValueStore> act) {
        act.accept(one);
        act.accept(other);
    }

    @Override
    public void close() {
        memory.close();
    }
}

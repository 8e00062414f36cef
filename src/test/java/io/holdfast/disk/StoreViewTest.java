package io.holdfast.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreViewTest {

    private final Random random = new Random(33);
    private final TreeMap<String, String> model = new TreeMap<>();

    /** Takes the view from both a frozen and an unfrozen database, with rows in the buffers and on disk. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aViewIsUnaffectedByLaterWrites(boolean frozen, @TempDir Path directory) {
        try (var memory = new StoreMemory(StoredRows.HEAP_BYTES);
                var storage = new StoreDirectory(directory, directory, memory, _ -> {}).open(null)) {
            change(storage, 500);
            storage.freeze();
            change(storage, 200);
            if (!frozen) {
                storage.writeTo(directory.resolve("first"));
            }
            var expected =
                    List.copyOf(model.entrySet().stream().map(Object::toString).toList());
            var seen = new ArrayList<String>();

            var view = storage.view();
            try (view) {
                if (frozen) {
                    storage.writeTo(directory.resolve("first"));
                }
                while (view.read(
                                50,
                                (key, value) -> seen.add(HexFormat.of().formatHex(key) + "="
                                        + HexFormat.of().formatHex(value)))
                        > 0) {
                    change(storage, 5);
                }
            }

            assertThat(view.read(50, (_, _) -> {})).isEqualTo(StoreView.CLOSED);
            assertThat(seen).hasSizeGreaterThan(100).isEqualTo(expected);
        }
    }

    /** Buffered rows are moved to the database without the lock under which a view is taken. */
    @Test
    void aViewMissesNoRowThatASnapshotIsMovingToTheDatabase(@TempDir Path directory) {
        int rows = 5_000;
        try (var memory = new StoreMemory(StoredRows.HEAP_BYTES);
                var storage = new StoreDirectory(directory, directory, memory, _ -> {}).open(null)) {
            for (int row = 0; row < rows; row++) {
                storage.insert(ByteBuffer.allocate(5).put((byte) 1).putInt(row).array(), new byte[1]);
            }
            storage.freeze();
            var writing = CompletableFuture.runAsync(() -> storage.writeTo(directory.resolve("snapshot")));
            var views = new ArrayList<StoreView>();
            while (!writing.isDone() && views.size() < 50) {
                views.add(storage.view());
            }
            writing.join();

            for (var view : views) {
                try (view) {
                    assertThat(view.read(Integer.MAX_VALUE, (_, _) -> {})).isEqualTo(6 * rows);
                }
            }
        }
    }

    private void change(RocksStorage storage, int count) {
        for (int i = 0; i < count; i++) {
            var key = new byte[] {(byte) (1 + random.nextInt(2)), (byte) random.nextInt(250)};
            var value = new byte[] {(byte) random.nextInt()};
            var name = HexFormat.of().formatHex(key);
            if (random.nextInt(20) == 0) {
                var end = new byte[] {key[0], (byte) (key[1] + 3)};
                storage.removeRange(key, end);
                model.subMap(name, HexFormat.of().formatHex(end)).clear();
            } else if (model.put(name, HexFormat.of().formatHex(value)) == null && random.nextBoolean()) {
                storage.insert(key, value);
            } else {
                storage.put(key, value);
            }
        }
    }
}

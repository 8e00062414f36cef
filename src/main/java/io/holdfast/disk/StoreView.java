package io.holdfast.disk;

import java.util.Arrays;
import java.util.function.BiConsumer;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/**
 * All rows of a replica's database as they were at one moment, read in steps while the database continues changing. No
 * lock and no file is held between two steps.
 */
public final class StoreView implements AutoCloseable {

    /** The value that {@link #read} returns after the view was closed. */
    public static final int CLOSED = -1;

    private final RocksStorage storage;
    private final Snapshot snapshot;
    private final WriteOverlay.View heapRows;
    private byte[] from = new byte[0];
    private int stepBytes;
    private boolean closed;

    StoreView(RocksStorage storage, Snapshot snapshot, WriteOverlay.View heapRows) {
        this.storage = storage;
        this.snapshot = snapshot;
        this.heapRows = heapRows;
    }

    /**
     * Visits the next rows in the order of their keys, until they have this many bytes.
     *
     * @return the bytes that were visited; 0 after the last row
     */
    public synchronized int read(int bytes, BiConsumer<byte[], byte[]> visitor) {
        if (closed) {
            return CLOSED;
        }
        stepBytes = 0;
        var remaining = new WriteOverlay.View(heapRows.rows().tailMap(from, true), heapRows.removed());
        return storage.using(database -> {
            try (var options = new ReadOptions().setSnapshot(snapshot).setFillCache(false);
                    var rows = database.newIterator(options)) {
                rows.seek(from);
                new StoreScan(rows, remaining).show((key, value) -> {
                    visitor.accept(key, value);
                    from = Arrays.copyOf(key, key.length + 1);
                    stepBytes += key.length + value.length;
                    return stepBytes < bytes;
                });
            }
            return stepBytes;
        });
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            var unused = storage.using(database -> {
                database.releaseSnapshot(snapshot);
                return true;
            });
        }
    }
}

package io.holdfast.disk;

import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Iterates over the rows of a database and those on the heap, merged in the order of their keys. */
final class StoreScan {

    private final RocksIterator rows;
    private final WriteOverlay.View view;
    private final Iterator<Map.Entry<byte[], WriteOverlay.Kept>> kept;
    private Map.@Nullable Entry<byte[], WriteOverlay.Kept> next;

    StoreScan(RocksIterator rows, WriteOverlay.View view) {
        this.rows = rows;
        this.view = view;
        this.kept = view.rows().entrySet().iterator();
        this.next = kept.hasNext() ? kept.next() : null;
    }

    void show(BiPredicate<byte[], byte[]> goesOn) throws RocksDBException {
        for (; rows.isValid(); rows.next()) {
            var key = rows.key();
            if (!showKept(key, goesOn)) {
                return;
            }
            if (!view.hides(key) && !goesOn.test(key, rows.value())) {
                return;
            }
        }
        rows.status();
        var unused = showKept(null, goesOn);
    }

    /** Visits the overlay's rows up to a key, or all that are left; false if the visitor stops the scan. */
    private boolean showKept(byte @Nullable [] upTo, BiPredicate<byte[], byte[]> goesOn) {
        while (next != null && (upTo == null || Arrays.compareUnsigned(next.getKey(), upTo) <= 0)) {
            var row = next;
            next = kept.hasNext() ? kept.next() : null;
            var value = row.getValue().value();
            if (value != null && !goesOn.test(row.getKey(), value)) {
                return false;
            }
        }
        return true;
    }
}

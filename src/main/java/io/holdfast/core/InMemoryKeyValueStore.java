package io.holdfast.core;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** A key-value store on the heap, for groups that store nothing large, and for tests. */
public final class InMemoryKeyValueStore implements KeyValueStore {

    private final TreeMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);

    @Override
    public synchronized void put(byte[] key, byte[] value) {
        rows.put(key, value);
    }

    /** Verifies that the key is new, which the on-disk store only assumes. */
    @Override
    public synchronized void insert(byte[] key, byte[] value) {
        if (rows.putIfAbsent(key, value) != null) {
            throw new IllegalStateException("the key " + HexFormat.of().formatHex(key) + " already exists");
        }
    }

    @Override
    public synchronized byte @Nullable [] get(byte[] key) {
        return rows.get(key);
    }

    @Override
    public synchronized void remove(byte[] key) {
        rows.remove(key);
    }

    @Override
    public synchronized void removeRange(byte[] from, byte[] to) {
        rows.subMap(from, to).clear();
    }

    @Override
    public synchronized void scan(byte[] from, byte[] to, BiPredicate<byte[], byte[]> goesOn) {
        for (var row : rows.subMap(from, to).entrySet()) {
            if (!goesOn.test(row.getKey(), row.getValue())) {
                return;
            }
        }
    }
}

package io.holdfast.disk;

import io.holdfast.core.KeyValueStore;
import java.util.Arrays;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** The key-value store of one primitive, in the RocksDB database that its replica shares among all of them. */
public final class RocksKeyValueStore implements KeyValueStore {

    private final RocksStorage storage;
    private final byte prefix;

    RocksKeyValueStore(RocksStorage storage, byte prefix) {
        this.storage = storage;
        this.prefix = prefix;
    }

    private byte[] prefixed(byte[] key) {
        var prefixed = new byte[key.length + 1];
        prefixed[0] = prefix;
        System.arraycopy(key, 0, prefixed, 1, key.length);
        return prefixed;
    }

    @Override
    public void put(byte[] key, byte[] value) {
        storage.put(prefixed(key), value);
    }

    @Override
    public void insert(byte[] key, byte[] value) {
        storage.insert(prefixed(key), value);
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return storage.get(prefixed(key));
    }

    @Override
    public void remove(byte[] key) {
        storage.remove(prefixed(key));
    }

    @Override
    public void removeRange(byte[] from, byte[] to) {
        if (Arrays.compareUnsigned(from, to) < 0) {
            storage.removeRange(prefixed(from), prefixed(to));
        }
    }

    @Override
    public void scan(byte[] from, byte[] to, BiPredicate<byte[], byte[]> goesOn) {
        if (Arrays.compareUnsigned(from, to) < 0) {
            storage.scan(
                    prefixed(from),
                    prefixed(to),
                    (key, value) -> goesOn.test(Arrays.copyOfRange(key, 1, key.length), value));
        }
    }
}

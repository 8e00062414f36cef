package io.holdfast.raft.storage;

import io.holdfast.disk.StoreView;
import io.holdfast.wire.Codec;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.apache.ratis.thirdparty.com.google.common.hash.Funnels;
import org.apache.ratis.thirdparty.com.google.common.hash.Hasher;
import org.apache.ratis.thirdparty.com.google.common.hash.Hashing;
import org.jspecify.annotations.Nullable;

/**
 * A hash of a replica's whole state at one log index: the rows on the heap, and every key and value in its database. The
 * applying thread only captures the state; another thread hashes it while entries are applied.
 */
public final class FullCheck implements AutoCloseable {

    /** Below this many bytes, the next rows are read without a pause. */
    private static final int STEP_BYTES = 256 << 10;

    private record State(
            ReplicaSnapshots.Capture heap, @Nullable StoreView stores) {}

    private final Codec codec;
    private final long index;
    private final long id;
    private final long beganNanos = System.nanoTime();

    /** Null once the check has ended or was cancelled. */
    private volatile @Nullable State state;

    private volatile String hex = "";

    FullCheck(Codec codec, ReplicaSnapshots.Capture heap, @Nullable StoreView stores) {
        this.codec = codec;
        this.index = heap.header().index();
        this.id = heap.header().sequence();
        this.state = new State(heap, stores);
    }

    public long index() {
        return index;
    }

    /** The group's sequence after the entry that started the check. */
    public long id() {
        return id;
    }

    public long ageMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
    }

    /** Whether the hash is still being computed. */
    public boolean isPending() {
        return state != null;
    }

    /** The hash; empty while the check is pending, and if it was cancelled or has failed. */
    public String hex() {
        return hex;
    }

    /**
     * Computes the hash, unless the check is cancelled meanwhile.
     *
     * @param pace receives the number of bytes of each step through the database, and may block
     */
    public void run(IntConsumer pace) {
        var captured = state;
        if (captured == null) {
            return;
        }
        try {
            var header = captured.heap().header();
            var hasher =
                    Hashing.murmur3_128().newHasher().putLong(header.sequence()).putLong(header.millis());
            for (var section : captured.heap().sections()) {
                hasher.putInt(section.number());
                section.writeTo(codec.rowSink(Funnels.asOutputStream(hasher)));
            }
            var stores = captured.stores();
            if (stores == null || addRows(stores, hasher, pace)) {
                hex = hasher.hash().toString();
            }
        } finally {
            close();
        }
    }

    /** Returns whether all rows were read. */
    private static boolean addRows(StoreView stores, Hasher hasher, IntConsumer pace) {
        while (true) {
            int bytes = stores.read(
                    STEP_BYTES,
                    (key, value) -> hasher.putInt(key.length)
                            .putBytes(key)
                            .putInt(value.length)
                            .putBytes(value));
            if (bytes <= 0) {
                return bytes == 0;
            }
            pace.accept(bytes);
        }
    }

    /** Releases the captured state. Must be called before the replica's database is closed. */
    @Override
    public void close() {
        var captured = state;
        state = null;
        if (captured != null && captured.stores() != null) {
            captured.stores().close();
        }
    }
}

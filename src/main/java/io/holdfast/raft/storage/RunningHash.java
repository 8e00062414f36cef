package io.holdfast.raft.storage;

import io.holdfast.core.FeatureBound;
import io.holdfast.disk.SnapshotHeader;
import io.holdfast.replica.RequestOutcome;
import io.holdfast.wire.Codec;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.common.hash.Hashing;
import org.jspecify.annotations.Nullable;

/**
 * A cumulative hash of the log entries that a replica has applied, and of their results. Two replicas with the same
 * origin that differ at one index differ at every later one. It detects accidents, not forgery.
 *
 * <p>The origin is the index after which hashing began: -1 for a whole log, or the index of a snapshot that had no
 * hash, or that of an entry which restarted it. The applying thread writes; any thread reads.
 */
public final class RunningHash {

    /**
     * Hashes of different versions are not compared. It has to be raised with any change to what this class or {@link
     * FullCheck} hashes, which includes the layout of snapshot sections and of stored rows.
     */
    public static final int VERSION = 1;

    /** The number of the snapshot section that stores the running hash. */
    public static final int SECTION = 251;

    static final int SECTION_VERSION = 1;

    /** The number of indexes whose hashes are remembered: more than one second at the highest write rate. */
    static final int HISTORY = 4_096;

    private static final int BYTES = 16;

    /** The hash after the entry at an index. */
    public record Value(long origin, long index, String hex) {}

    /** @param checkedMillis the cluster time of the last full check */
    record Saved(int version, long origin, long high, long low, long checkedMillis) implements FeatureBound {

        @Override
        public int featureLevel() {
            return FeatureBound.VERIFICATION;
        }
    }

    private record Results(List<RequestOutcome> outcomes) {}

    private final Codec codec;
    private final ByteBuffer history = ByteBuffer.allocate(HISTORY * BYTES);
    private final byte[] current = new byte[BYTES];
    private long origin = -1;
    private long oldest = -1;
    private long newest = -1;
    private long checkedMillis;

    RunningHash(Codec codec) {
        this.codec = codec;
    }

    /** Adds an entry that has been applied. */
    public void add(long index, ByteBuffer entry, List<RequestOutcome> outcomes) {
        var hash = Hashing.murmur3_128()
                .newHasher()
                .putBytes(current)
                .putLong(index)
                .putBytes(entry)
                .putBytes(codec.encodeRecord(new Results(outcomes)))
                .hash()
                .asBytes();
        synchronized (this) {
            pass(index - 1);
            System.arraycopy(hash, 0, current, 0, BYTES);
            pass(index);
        }
    }

    /** Advances past entries that do not change the state, such as a new configuration. */
    public synchronized void pass(long index) {
        for (long next = Math.max(newest + 1, index - HISTORY + 1); next <= index; next++) {
            history.put(slot(next), current);
        }
        newest = Math.max(newest, index);
    }

    /** Records that the last entry has started a full check. */
    public synchronized void checked(long clusterMillis, boolean restart) {
        checkedMillis = clusterMillis;
        if (restart) {
            begin(newest, new Saved(VERSION, newest, 0, 0, clusterMillis));
        }
    }

    /** Resumes from the hash stored in a snapshot, or starts a new hash if the snapshot has none of this version. */
    synchronized void load(SnapshotHeader header, @Nullable Saved saved) {
        var fresh = new Saved(VERSION, header.index(), 0, 0, header.millis());
        begin(header.index(), saved != null && saved.version() == VERSION ? saved : fresh);
    }

    private void begin(long index, Saved saved) {
        origin = saved.origin();
        checkedMillis = saved.checkedMillis();
        ByteBuffer.wrap(current).putLong(saved.high()).putLong(saved.low());
        oldest = index;
        newest = index;
        history.put(slot(index), current);
    }

    /** The row to store in a snapshot. */
    synchronized Saved save() {
        var bytes = ByteBuffer.wrap(current);
        return new Saved(VERSION, origin, bytes.getLong(), bytes.getLong(), checkedMillis);
    }

    public synchronized Value newest() {
        return new Value(origin, newest, HexFormat.of().formatHex(current));
    }

    /** The hash at this index; null if the index has not been applied yet or is no longer retained. */
    public synchronized @Nullable Value at(long index) {
        if (index > newest || index < Math.max(oldest, newest - HISTORY + 1)) {
            return null;
        }
        return new Value(origin, index, HexFormat.of().formatHex(history.array(), slot(index), slot(index) + BYTES));
    }

    /** The cluster time of the last full check, or of the origin if there was none. */
    public synchronized long checkedMillis() {
        return checkedMillis;
    }

    private static int slot(long index) {
        return Math.floorMod(index, HISTORY) * BYTES;
    }
}

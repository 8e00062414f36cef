package io.holdfast.disk;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A file with a log index of one group up to which this node has acknowledged entries as durable. Damage to the log at
 * or below this index is data loss; damage above it is treated as an unacknowledged torn tail.
 *
 * <p>The file lags behind the log, so that an acknowledgement costs one forced write and not two: {@link #raise}
 * records an index in memory, and {@link #store} writes it. What was acknowledged in between is known to the group's
 * leader, which a node asks before it takes part again.
 *
 * <p>The file has two slots in separate disk blocks, written alternately, each with a growing number and a checksum.
 * The newest slot with a valid checksum counts, so a torn write never destroys the value before it.
 */
public final class DurableIndex implements Closeable {

    /** The value of a new file; the first log index is 0. */
    public static final long NONE = -1;

    private static final long NOT_TRUNCATED = Long.MAX_VALUE;
    private static final int SLOTS = 2;
    private static final int SLOT_DISTANCE = 4_096;
    private static final int SLOT_BYTES = 2 * Long.BYTES + Integer.BYTES;

    private record Slot(long turn, long value) {

        private ByteBuffer bytes() {
            var bytes = ByteBuffer.allocate(SLOT_BYTES).putLong(turn).putLong(value);
            return bytes.putInt(crc(bytes.array())).flip();
        }

        private static @Nullable Slot of(byte[] file, int at) {
            var bytes = ByteBuffer.wrap(file, at, SLOT_BYTES).slice();
            var slot = new Slot(bytes.getLong(), bytes.getLong());
            return slot.bytes().getInt(2 * Long.BYTES) == bytes.getInt() ? slot : null;
        }

        private static int crc(byte[] slot) {
            var crc = new CRC32C();
            crc.update(slot, 0, 2 * Long.BYTES);
            return (int) crc.getValue();
        }
    }

    /** One truncation of the log. Compared by identity: two truncations of the same entries are different. */
    public static final class Truncation {

        /** The last index of the log after the truncation. */
        private final long end;

        private Truncation(long end) {
            this.end = end;
        }
    }

    private final Path file;
    private final FileChannel channel;

    /** The truncations that are still pending, oldest first. */
    private final Deque<Truncation> truncations = new ArrayDeque<>();

    /** The highest index that is durable and not being truncated; the file may lag behind. */
    private long reached;

    private volatile long truncatedEnd = NOT_TRUNCATED;
    private boolean isStoreDue;
    private volatile long atOnceUntil = NONE;

    /** Held while the file is written, and taken before this object's own lock. */
    private final Object writing = new Object();

    private volatile Slot last;
    private boolean closed;

    private DurableIndex(Path file, FileChannel channel, Slot last) {
        this.file = file;
        this.channel = channel;
        this.last = last;
        this.reached = last.value();
    }

    /**
     * Opens the file, or creates it if it does not exist.
     *
     * @throws UnsafeStorageException if no slot has a valid checksum
     */
    public static DurableIndex open(Path file) {
        try {
            if (!Files.exists(file)) {
                create(file);
            }
            var last = newest(file);
            return new DurableIndex(file, FileChannel.open(file, StandardOpenOption.WRITE), last);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open " + file, e);
        }
    }

    private static void create(Path file) throws IOException {
        var first = new byte[SLOTS * SLOT_DISTANCE];
        new Slot(0, NONE).bytes().get(first, 0, SLOT_BYTES);
        AtomicFile.write(file, out -> out.write(first));
    }

    private static Slot newest(Path file) throws IOException {
        var bytes = Files.readAllBytes(file);
        Slot newest = null;
        for (int at = 0; at + SLOT_BYTES <= bytes.length; at += SLOT_DISTANCE) {
            var slot = Slot.of(bytes, at);
            if (slot != null && (newest == null || slot.turn() > newest.turn())) {
                newest = slot;
            }
        }
        if (newest == null) {
            throw new UnsafeStorageException("neither value in " + file + " is valid, so it is unknown what this node"
                    + " has acknowledged; " + RecoveryAdvice.aboutDirectoryOf(file));
        }
        return newest;
    }

    /** The index in the file. */
    public long value() {
        return last.value();
    }

    /**
     * Records that everything up to this index is durable on this node. Never waits for the disk.
     *
     * @return whether the caller must call {@link #store}; false if such a call is already pending
     */
    public synchronized boolean raise(long index) {
        if (truncations.isEmpty()) {
            truncatedEnd = NOT_TRUNCATED;
        }
        long counting = index;
        for (var truncation : truncations) {
            counting = Math.min(counting, truncation.end);
        }
        reached = Math.max(reached, counting);
        if (isStoreDue || reached <= last.value()) {
            return false;
        }
        isStoreDue = true;
        return true;
    }

    /** Sets an index up to which {@link #store} has to follow each {@link #raise} before anything is acknowledged. */
    public void storeAtOnceUntil(long index) {
        atOnceUntil = index;
    }

    public boolean isStoredAtOnce() {
        return last.value() < atOnceUntil;
    }

    /** Writes the current index and syncs it to disk. Does nothing after the file has been closed. */
    public void store() {
        synchronized (writing) {
            long index;
            synchronized (this) {
                isStoreDue = false;
                index = reached;
            }
            if (index > last.value()) {
                set(index);
            }
        }
    }

    /**
     * Lowers the value because the entries from this index on are truncated: a new leader replaces entries that were
     * never committed. Some of them may still be queued for writing, and are truncated after that; until
     * {@link #truncated} is called, no entry from this index on counts as durable.
     */
    public Truncation truncate(long index) {
        var truncation = new Truncation(index - 1);
        synchronized (this) {
            truncations.addLast(truncation);
            truncatedEnd = Math.min(truncatedEnd, truncation.end);
        }
        lower(truncation.end);
        return truncation;
    }

    /**
     * Records that this truncation is complete. Earlier ones are then complete or abandoned. A truncation that was
     * dropped by {@link #forgetTruncations} and completes only now has no effect on later ones.
     */
    public synchronized void truncated(Truncation done) {
        if (truncations.contains(done)) {
            while (truncations.removeFirst() != done) {
                // complete or abandoned
            }
        }
    }

    /** Drops all pending truncations, because the log starts again after an installed snapshot. */
    public synchronized void forgetTruncations() {
        truncations.clear();
        truncatedEnd = NOT_TRUNCATED;
    }

    /** Whether the log is being truncated, or nothing has been forced to disk since it was. */
    public boolean isTruncating() {
        return truncatedEnd != NOT_TRUNCATED;
    }

    /**
     * The index up to which the log's current entries are on disk.
     *
     * @param flushed the flush index reported by the log, which still counts truncated entries until their files are
     *     truncated
     */
    public long forced(LongSupplier flushed) {
        long end = truncatedEnd; // read first: the log's index is correct once this is reset
        return Math.min(end, flushed.getAsLong());
    }

    /** Lowers the value to this index, for a log that ends here; returns when that is on disk. */
    public void lower(long index) {
        synchronized (writing) {
            synchronized (this) {
                reached = Math.min(reached, index);
            }
            if (index < last.value()) {
                set(index);
            }
        }
    }

    private void set(long value) {
        if (closed) {
            return;
        }
        var next = new Slot(last.turn() + 1, value);
        try {
            var bytes = next.bytes();
            long at = next.turn() % SLOTS * SLOT_DISTANCE;
            while (bytes.hasRemaining()) {
                channel.write(bytes, at + bytes.position());
            }
            channel.force(false);
            last = next;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }

    @Override
    public void close() {
        synchronized (writing) {
            closed = true;
            try {
                channel.close();
            } catch (IOException e) {
                throw new UncheckedIOException("cannot close " + file, e);
            }
        }
    }
}

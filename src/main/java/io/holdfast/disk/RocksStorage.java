package io.holdfast.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The RocksDB database of one replica, with the key-value stores of all its primitives; the first byte of a key
 * identifies the primitive. The database has no write-ahead log, because the Raft log takes its place: after a crash
 * the database is deleted and recreated from the last snapshot.
 *
 * <p>While a snapshot is taken the database is frozen: its files are flushed and hard-linked, and new writes go to a
 * {@link WriteOverlay} in memory, which is merged afterwards. So the applying thread waits for neither files nor the
 * disk.
 *
 * <p>Inserted rows wait in an {@link InsertBuffer}. Freezing puts that aside for the snapshot's thread to write, and
 * begins a new one. A row is looked up in the buffer, the overlay, the frozen buffer and the database, in this order.
 *
 * <p>A disk failure is reported to the listener that stops the node, and thrown: a replica that cannot write its state
 * must not continue.
 */
public final class RocksStorage implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RocksStorage.class);
    private static final long READ_AHEAD_BYTES = 1L << 20;

    /** The number of rows that are merged at a time; writers wait for them. */
    private static final int ROWS_AT_A_TIME = 32;

    /** I/O errors that occur on a healthy disk. RocksDB's Java API has no codes for them. */
    private static final Pattern NOT_OF_THE_DISK = Pattern.compile("No such file|Too many open files");

    private enum Phase {
        FROZEN,
        MERGING
    }

    /** An operation on the database. */
    interface Operation<T extends @Nullable Object> {

        T of(RocksDB database) throws RocksDBException;
    }

    private final Path directory;
    private final RocksSettings settings;
    private final RocksDB database;
    private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
    private final RemovedRanges removed = new RemovedRanges();
    private final SpaceReclaimer reclaimer = new SpaceReclaimer(removed);
    private final Consumer<UncheckedIOException> alarm;
    private final String remedy;

    /** Every user of the database holds the read lock: closing a database that is in use would crash the process. */
    private final ReentrantReadWriteLock use = new ReentrantReadWriteLock();

    private final Object changes = new Object();
    private volatile @Nullable WriteOverlay writeOverlay;
    private volatile InsertBuffer inserts;
    private volatile InsertBuffer frozenInserts;
    private Phase phase = Phase.FROZEN;
    private volatile @Nullable UncheckedIOException broken;
    private boolean closed;

    private RocksStorage(
            Path directory,
            RocksSettings settings,
            long heapBytes,
            RocksDB database,
            String remedy,
            Consumer<UncheckedIOException> alarm) {
        this.directory = directory;
        this.settings = settings;
        this.inserts = new InsertBuffer(heapBytes);
        this.frozenInserts = new InsertBuffer(heapBytes);
        this.database = database;
        this.remedy = remedy;
        this.alarm = alarm;
    }

    /** Opens the database in this directory, or a new one if there is nothing in it. Takes ownership of the settings. */
    static RocksStorage open(
            Path directory,
            RocksSettings settings,
            long heapBytes,
            String remedy,
            Consumer<UncheckedIOException> alarm) {
        try {
            var database = RocksDB.open(settings.options(), directory.toString());
            return new RocksStorage(directory, settings, heapBytes, database, remedy, alarm);
        } catch (RocksDBException e) {
            settings.close();
            var failure = failure(directory, remedy, e);
            alarm.accept(failure);
            throw failure;
        }
    }

    /** The key-value store of the primitive with this number. */
    public RocksKeyValueStore of(int primitive) {
        return new RocksKeyValueStore(this, (byte) primitive);
    }

    void insert(byte[] key, byte[] value) {
        requireSound();
        if (!inserts.offer(key, value)) {
            put(key, value);
        }
    }

    void put(byte[] key, byte[] value) {
        if (!inserts.replace(key, value)) {
            change(kept -> kept.put(key, value), kept -> kept.forget(key), opened -> opened.put(unlogged, key, value));
        }
    }

    void remove(byte[] key) {
        if (!inserts.remove(key)) {
            change(kept -> kept.remove(key), kept -> kept.forget(key), opened -> opened.delete(unlogged, key));
        }
    }

    void removeRange(byte[] from, byte[] to) {
        inserts.removeRange(from, to);
        change(
                kept -> kept.removeRange(from, to),
                kept -> kept.forgetRange(from, to),
                opened -> deleteRange(opened, from, to));
    }

    private void deleteRange(RocksDB opened, byte[] from, byte[] to) throws RocksDBException {
        opened.deleteRange(unlogged, from, to);
        removed.add(from, to);
    }

    private interface Write {

        void to(RocksDB database) throws RocksDBException;
    }

    private void change(Consumer<WriteOverlay> keep, Consumer<WriteOverlay> overtake, Write write) {
        synchronized (changes) {
            awaitRoom();
            requireSound();
            var kept = writeOverlay;
            if (kept != null && phase == Phase.FROZEN) {
                keep.accept(kept);
                return;
            }
            write(write);
            if (kept != null) {
                overtake.accept(kept);
            }
        }
    }

    private void requireSound() {
        var failure = broken;
        if (failure != null) {
            throw new UncheckedIOException(failure.getMessage(), failure.getCause());
        }
    }

    private void awaitRoom() {
        boolean interrupted = false;
        while (isFull() && broken == null) {
            try {
                changes.wait();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isFull() {
        var kept = writeOverlay;
        return kept != null && phase == Phase.FROZEN && kept.isFull();
    }

    private void write(Write write) {
        var unused = using(opened -> {
            write.to(opened);
            return true;
        });
    }

    byte @Nullable [] get(byte[] key) {
        var inserted = inserts.get(key);
        if (inserted != null) {
            return inserted;
        }
        var beside = writeOverlay;
        var kept = beside == null ? null : beside.get(key);
        if (kept != null) {
            return kept.value();
        }
        var frozen = frozenInserts.get(key);
        return frozen != null ? frozen : this.<byte @Nullable []>using(opened -> opened.get(key));
    }

    /** Visits the current rows from one key (inclusive) to another (exclusive). */
    void scan(byte[] from, byte[] to, BiPredicate<byte[], byte[]> goesOn) {
        var unused = using(opened -> {
            try (var end = new Slice(to);
                    var options = new ReadOptions()
                            .setIterateUpperBound(end)
                            .setFillCache(false)
                            .setReadaheadSize(READ_AHEAD_BYTES)) {
                scan(opened, options, from, to, goesOn);
            }
            return true;
        });
    }

    private void scan(RocksDB opened, ReadOptions options, byte[] from, byte[] to, BiPredicate<byte[], byte[]> goesOn)
            throws RocksDBException {
        WriteOverlay.View view;
        RocksIterator rows;
        synchronized (changes) {
            view = heapRows(from, to);
            rows = opened.newIterator(options);
        }
        try (rows) {
            rows.seek(from);
            new StoreScan(rows, view).show(goesOn);
        }
    }

    private WriteOverlay.View heapRows(byte[] from, byte[] to) {
        var kept = writeOverlay;
        var view = kept == null ? WriteOverlay.View.empty() : kept.view(from, to);
        view.addBelow(frozenInserts.range(from, to));
        view.addAbove(inserts.range(from, to));
        return view;
    }

    /** Captures the current rows of all primitives. The view must be closed before this database. */
    public StoreView view() {
        return using(opened -> {
            synchronized (changes) {
                // Read the heap first: a frozen row enters the database before it leaves its buffer.
                var onHeap = heapRows(new byte[0], new byte[] {(byte) 0xff});
                return new StoreView(this, opened.getSnapshot(), onHeap);
            }
        });
    }

    <T extends @Nullable Object> T using(Operation<T> work) {
        try {
            return attempt(work);
        } catch (RocksDBException e) {
            throw failed(e);
        }
    }

    private <T extends @Nullable Object> T attempt(Operation<T> work) throws RocksDBException {
        use.readLock().lock();
        try {
            if (closed) {
                throw new IllegalStateException("the database in " + directory + " is closed");
            }
            return work.of(database);
        } finally {
            use.readLock().unlock();
        }
    }

    private UncheckedIOException failed(RocksDBException e) {
        var failure = failure(directory, remedy, e);
        broken = failure;
        alarm.accept(failure);
        synchronized (changes) {
            changes.notifyAll();
        }
        return failure;
    }

    static UncheckedIOException failure(Path directory, String remedy, RocksDBException e) {
        var code = e.getStatus() == null ? null : e.getStatus().getCode();
        var reason = String.valueOf(e.getMessage());
        String problem;
        if (code == Status.Code.Corruption) {
            problem = "are damaged: " + reason + "; " + remedy;
        } else if (code == Status.Code.IOError
                && !NOT_OF_THE_DISK.matcher(reason).find()) {
            problem = "cannot be used any more: " + reason
                    + "; repair the disk and start the node again, nothing is lost";
        } else {
            problem = "cannot be used any more: " + reason + "; start the node again, which recreates them from its"
                    + " snapshot and log; if the error returns, keep the data directory and upgrade Holdfast";
        }
        return new UncheckedIOException("the database files in " + directory + " " + problem, new IOException(e));
    }

    /** Freezes the database until {@link #writeTo} has made its copy. Called by the writing thread. */
    public void freeze() {
        synchronized (changes) {
            if (writeOverlay != null) {
                throw new IllegalStateException("the last snapshot is still being written");
            }
            phase = Phase.FROZEN;
            writeOverlay = new WriteOverlay();
            frozenInserts = inserts;
            inserts = frozenInserts.successor();
        }
    }

    /**
     * Copies the database as it was when it was frozen, and unfreezes it; returns when the copy is durable. Called on
     * its own thread.
     *
     * @param checkpoint a directory that does not exist, on the same file system
     * @throws UncheckedIOException if the copy cannot be written; the database stays usable
     */
    public void writeTo(Path checkpoint) {
        writeFrozenInserts();
        try {
            var unused = attempt(opened -> {
                try (var flush = new FlushOptions().setWaitForFlush(true);
                        var copy = Checkpoint.create(opened)) {
                    opened.flush(flush);
                    copy.createCheckpoint(checkpoint.toString());
                }
                return true;
            });
        } catch (RocksDBException e) {
            throw new UncheckedIOException("cannot write " + checkpoint, new IOException(e));
        } finally {
            mergeOverlay();
        }
        try {
            StoreFiles.forceCopied(checkpoint);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot force " + checkpoint, e);
        }
    }

    /** A row leaves the buffer only when the database has it, so that readers find it in one of them. */
    private void writeFrozenInserts() {
        for (var row = frozenInserts.first(); row != null; row = frozenInserts.first()) {
            var key = row.getKey();
            var value = row.getValue();
            write(opened -> opened.put(unlogged, key, value));
            frozenInserts.remove(key);
        }
    }

    private void mergeOverlay() {
        synchronized (changes) {
            var kept = writeOverlay;
            if (kept == null) {
                return;
            }
            for (var range : kept.removedRanges()) {
                write(opened -> deleteRange(opened, range.from(), range.to()));
            }
            kept.forgetRemovedRanges();
            phase = Phase.MERGING;
            changes.notifyAll();
        }
        boolean more = true;
        while (more) {
            more = mergeSomeRows();
        }
    }

    private boolean mergeSomeRows() {
        synchronized (changes) {
            var kept = writeOverlay;
            for (int i = 0; kept != null && i < ROWS_AT_A_TIME; i++) {
                var row = kept.first();
                if (row == null) {
                    writeOverlay = null;
                    return false;
                }
                var key = row.getKey();
                var value = row.getValue().value();
                write(opened -> {
                    if (value == null) {
                        opened.delete(unlogged, key);
                    } else {
                        opened.put(unlogged, key, value);
                    }
                });
                kept.forget(key);
            }
            return kept != null;
        }
    }

    /**
     * Frees the disk space of deleted rows. Called on its own thread.
     *
     * @return whether no work on deletions is left
     */
    public boolean tidy() {
        return using(reclaimer::reclaim);
    }

    /** The directory of the database. */
    public Path directory() {
        return directory;
    }

    /** Waits until the database is no longer in use, closes it, and deletes its files. */
    @Override
    public void close() {
        removed.cancel();
        use.writeLock().lock();
        try {
            if (closed) {
                return;
            }
            closed = true;
            removed.close();
            unlogged.close();
            database.close();
            settings.close();
        } finally {
            use.writeLock().unlock();
        }
        try {
            FileTree.delete(directory);
        } catch (IOException e) {
            LOG.warn("closed database could not be deleted: directory={} reason={}", directory, e.toString());
        }
    }
}

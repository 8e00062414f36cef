package io.holdfast.raft.storage;

import io.holdfast.disk.SnapshotCleanup;
import io.holdfast.disk.StoreFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot directory of a group, for Ratis. Without a snapshot, Ratis' own storage would read the directory on each
 * request, which is several times for each entry; this one remembers that there is none.
 *
 * <p>A snapshot of a group with on-disk stores has store files besides its main file, and Ratis sends them as well.
 * Their checksums are computed while they are sent: to compute them when the snapshot is taken would mean reading the
 * whole stores.
 */
public final class SnapshotStorage extends SimpleStateMachineStorage {

    /** The number of snapshots to keep: the newest, and one to fall back on if it is damaged. */
    private static final int KEPT = 2;

    private static final Duration ABANDONED = Duration.ofMinutes(5);

    private final boolean hasStores;
    private volatile Path directory = Path.of("");
    private volatile boolean none;

    private final Set<Sending> sendings = ConcurrentHashMap.newKeySet();

    /** @param hasStores whether the group keeps stores on disk */
    public SnapshotStorage(boolean hasStores) {
        this.hasStores = hasStores;
    }

    /** Keeps a snapshot that is being sent to one follower, and postpones new ones, until it is closed. */
    public final class Sending implements AutoCloseable {

        private final long index;

        private Sending(long index) {
            this.index = index;
        }

        @Override
        public void close() {
            sendings.remove(this);
        }
    }

    /** A snapshot with all the files that Ratis has to send. */
    private static final class Sendable extends SingleFileSnapshotInfo {

        private final List<FileInfo> files;

        Sendable(SingleFileSnapshotInfo snapshot, List<FileInfo> files) {
            super(snapshot.getFile(), snapshot.getTermIndex());
            this.files = files;
        }

        @Override
        public List<FileInfo> getFiles() {
            return files;
        }

        @Override
        public FileInfo getFile() {
            return files.getFirst();
        }

        @Override
        public String toString() {
            return getFile() + " and " + (files.size() - 1) + " store files";
        }
    }

    @Override
    public synchronized void init(RaftStorage storage) throws IOException {
        none = false;
        directory = storage.getStorageDir().getStateMachineDir().toPath();
        super.init(storage);
    }

    @Override
    public @Nullable SingleFileSnapshotInfo getLatestSnapshot() {
        return none ? null : super.getLatestSnapshot();
    }

    @Override
    public synchronized @Nullable SingleFileSnapshotInfo loadLatestSnapshot() {
        var latest = super.loadLatestSnapshot();
        none = latest == null;
        return latest;
    }

    @Override
    public synchronized @Nullable SingleFileSnapshotInfo updateLatestSnapshot(@Nullable SingleFileSnapshotInfo info) {
        var latest = super.updateLatestSnapshot(hasStores && info != null ? withStoreFiles(info) : info);
        none = latest == null;
        return latest;
    }

    private SingleFileSnapshotInfo withStoreFiles(SingleFileSnapshotInfo snapshot) {
        var stores = StoreFiles.of(snapshot.getFile().getPath());
        if (!Files.isDirectory(stores)) {
            return snapshot;
        }
        var files = new ArrayList<FileInfo>();
        files.add(snapshot.getFile());
        for (var file : StoreFiles.list(stores)) {
            files.add(new FileInfo(stores.resolve(file.name()), null));
        }
        return new Sendable(snapshot, List.copyOf(files));
    }

    /** The index of the last log entry that the newest snapshot covers; -1 if there is none. */
    public long newestIndex() {
        var latest = getLatestSnapshot();
        return latest == null ? -1 : latest.getIndex();
    }

    /** Records that the snapshot with this index is being sent. */
    public Sending startSending(long index) {
        var sending = new Sending(index);
        sendings.add(sending);
        return sending;
    }

    /** The index of the oldest snapshot that is being sent; empty if none is. */
    private OptionalLong oldestSent() {
        return sendings.stream().mapToLong(sending -> sending.index).min();
    }

    /** Whether a snapshot is being sent to a follower; it must not be removed meanwhile. */
    public boolean isSending() {
        return !sendings.isEmpty();
    }

    /**
     * Does nothing: {@link #retain} removes old snapshots on the thread that writes them, as this takes a while and
     * some may still be in use.
     */
    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) {
        // old snapshots are removed by retain()
    }

    /** The directory of the group, with its log and snapshots. */
    public Path groupDirectory() {
        return Objects.requireNonNull(directory.getParent(), "not initialized");
    }

    /** The store files of the newest snapshot; null if there is no snapshot. */
    @Nullable
    Path newestStoreFiles() {
        var latest = getLatestSnapshot();
        return latest == null ? null : StoreFiles.of(latest.getFile().getPath());
    }

    /**
     * Removes all but the newest {@value #KEPT} snapshots, and store files that belong to no snapshot. Removes all but
     * the newest one if the others take too much disk space for data that the newest no longer has. A snapshot that is
     * being sent is kept, with all later ones; earlier ones are not, or a follower that starts over again and again
     * would cause every snapshot to be kept.
     *
     * @return how many snapshots are kept
     */
    int retain(SnapshotTrigger.Tolerance tolerance) throws IOException {
        int kept = Math.max(keepsTooMuch(tolerance) ? 1 : KEPT, sinceSent());
        removeBefore(kept);
        removeOrphans();
        return kept;
    }

    /** How many snapshots there are, counted from the oldest one that is being sent; 0 if none is. */
    private int sinceSent() throws IOException {
        var oldest = oldestSent();
        if (oldest.isEmpty()) {
            return 0;
        }
        int count = 0;
        try (var files = Files.newDirectoryStream(directory)) {
            for (var file : files) {
                var name = SNAPSHOT_REGEX.matcher(file.getFileName().toString());
                if (name.matches() && Long.parseLong(name.group(2)) >= oldest.getAsLong()) {
                    count++;
                }
            }
        }
        return count;
    }

    private void removeBefore(int kept) throws IOException {
        super.cleanupOldSnapshots(new SnapshotRetentionPolicy() {
            @Override
            public int getNumSnapshotsRetained() {
                return kept;
            }
        });
    }

    /** Forces a snapshot that has been received to disk; throws {@link UncheckedIOException} if that fails. */
    public void forceReceived() {
        try {
            SnapshotCleanup.forceReceived(groupDirectory());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot sync the received snapshot in " + groupDirectory(), e);
        }
    }

    /** Removes the files of incomplete snapshots whose transfer was abandoned. */
    void removeAbandoned() throws IOException {
        var group = directory.getParent();
        if (group != null) {
            SnapshotCleanup.removeAbandoned(group, ABANDONED);
        }
    }

    private boolean keepsTooMuch(SnapshotTrigger.Tolerance tolerance) throws IOException {
        var newest = newestStoreFiles();
        if (newest == null || !Files.isDirectory(newest)) {
            return false;
        }
        return !tolerance.underLoad().allows(bytesNotIn(newest), StoreFiles.bytes(newest));
    }

    /**
     * The largest amount of obsolete data in any one snapshot: the bytes of its files that are no longer in this store
     * directory.
     */
    long bytesNotIn(Path other) throws IOException {
        long bytes = 0;
        try (var all = Files.newDirectoryStream(directory, "shelf.*[0-9]")) {
            for (var stores : all) {
                bytes = Math.max(bytes, StoreFiles.bytesNotIn(stores, other));
            }
        }
        return bytes;
    }

    /**
     * Removes store files that belong to no snapshot. Only for the thread that writes snapshots, which knows that none
     * is unfinished.
     */
    void removeOrphans() throws IOException {
        SnapshotCleanup.removeOrphans(directory);
    }
}

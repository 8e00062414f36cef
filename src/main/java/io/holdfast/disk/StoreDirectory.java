package io.holdfast.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a group's live database: beside the log and the snapshots, and outside the directory that the
 * consensus library replaces when it installs a snapshot. Its content is disposable: it is recreated from the last
 * snapshot, or empty if there is none.
 */
public final class StoreDirectory {

    static final String NAME = "shelf";

    private final Path live;
    private final Path dataDir;
    private final StoreMemory memory;
    private final Consumer<UncheckedIOException> alarm;
    private boolean cleared;

    /**
     * @param dataDir the node's data directory, named in error messages
     * @param alarm called when the disk fails; the node must then stop
     */
    public StoreDirectory(Path groupDirectory, Path dataDir, StoreMemory memory, Consumer<UncheckedIOException> alarm) {
        this.live = groupDirectory.resolve(NAME);
        this.dataDir = dataDir;
        this.memory = memory;
        this.alarm = alarm;
    }

    /**
     * Opens a database with the content of a snapshot. Databases opened before stay usable until they are closed.
     *
     * @param snapshot the snapshot's file; null for an empty database
     */
    public synchronized RocksStorage open(@Nullable Path snapshot) {
        try {
            if (!cleared) {
                FileTree.delete(live);
                cleared = true;
            }
            var directory = Files.createTempDirectory(Files.createDirectories(live), "");
            if (snapshot != null) {
                StoreFiles.link(StoreFiles.of(snapshot), directory);
            }
            var shared = memory.shared();
            return RocksStorage.open(
                    directory, new RocksSettings(shared), shared.heapBytes(), RecoveryAdvice.about(dataDir), alarm);
        } catch (IOException e) {
            var failure = new UncheckedIOException("the database cannot be created in " + live + ": " + e, e);
            alarm.accept(failure);
            throw failure;
        }
    }
}

package io.holdfast.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the files left by a crash while a snapshot was being written, received or deleted. The main snapshot file is
 * written last and deleted first, so files without a main file are leftovers.
 */
public final class SnapshotCleanup {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotCleanup.class);
    private static final String SNAPSHOTS = "sm";
    private static final String RECEIVED = "tmp";

    private SnapshotCleanup() {}

    /**
     * Restores the snapshots from before an interrupted installation. The consensus library renames the old directory
     * and then moves the new one to its place; after a crash between the two there is none. The old snapshots still fit
     * the log, which is truncated only after that.
     */
    public static void undoReplacement(Path groupDirectory) throws IOException {
        var snapshots = groupDirectory.resolve(SNAPSHOTS);
        if (Files.exists(snapshots) || !Files.isDirectory(groupDirectory)) {
            return;
        }
        try (var away = Files.newDirectoryStream(groupDirectory, SNAPSHOTS + ".tmp*")) {
            Path newest = null;
            for (var directory : away) {
                newest = newest == null || directory.compareTo(newest) > 0 ? directory : newest;
            }
            if (newest != null) {
                Files.move(newest, snapshots, StandardCopyOption.ATOMIC_MOVE);
                AtomicFile.forceDirectoryOf(snapshots);
                LOG.warn(
                        "snapshots restored after an interrupted installation: directory={} from={}",
                        snapshots,
                        newest.getFileName());
            }
        }
    }

    /**
     * Removes snapshots that were only partly received, on a running node. Each attempt has its own directory.
     *
     * @param untouched the time without any write after which an attempt counts as abandoned
     */
    public static void removeAbandoned(Path groupDirectory, Duration untouched) throws IOException {
        var received = groupDirectory.resolve(RECEIVED);
        if (!Files.isDirectory(received)) {
            return;
        }
        long before = System.currentTimeMillis() - untouched.toMillis();
        try (var attempts = Files.newDirectoryStream(received)) {
            for (var attempt : attempts) {
                if (FileTree.lastModified(attempt) < before) {
                    FileTree.delete(attempt);
                    LOG.info("abandoned snapshot transfer removed: directory={}", attempt);
                }
            }
        }
    }

    /** Removes all partly received snapshots, before the first chunk of another one is stored. */
    public static void removeReceived(Path groupDirectory) throws IOException {
        FileTree.delete(groupDirectory.resolve(RECEIVED));
    }

    /** Forces a received snapshot to disk while the snapshots and the log that it will replace are still there. */
    public static void forceReceived(Path groupDirectory) throws IOException {
        var received = groupDirectory.resolve(RECEIVED);
        if (Files.isDirectory(received)) {
            try (var files = Files.walk(received)) {
                for (var file : files.toList()) {
                    FileTree.forceFile(file);
                }
            }
        }
    }

    /** Removes all leftovers on a starting node, including the live database, which is recreated from a snapshot. */
    public static void remove(Path groupDirectory) throws IOException {
        removeReceived(groupDirectory);
        FileTree.delete(groupDirectory.resolve(StoreDirectory.NAME));
        try (var away = Files.newDirectoryStream(groupDirectory, SNAPSHOTS + ".tmp*")) {
            for (var directory : away) {
                FileTree.delete(directory);
            }
        }
        var snapshots = groupDirectory.resolve(SNAPSHOTS);
        if (!Files.isDirectory(snapshots)) {
            return;
        }
        try (var unfinished = Files.newDirectoryStream(snapshots, "snapshot.*.tmp")) {
            for (var file : unfinished) {
                Files.delete(file);
            }
        }
        removeOrphans(snapshots);
    }

    /**
     * Removes database files that belong to no snapshot, except those of damaged snapshots that were set aside for
     * inspection.
     */
    public static void removeOrphans(Path snapshots) throws IOException {
        try (var directories = Files.newDirectoryStream(snapshots, "shelf.*")) {
            for (var directory : directories) {
                if (!Files.exists(StoreFiles.snapshotOf(directory))) {
                    FileTree.delete(directory);
                }
            }
        }
    }
}

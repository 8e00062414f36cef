package io.holdfast.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/** Loads the native library of RocksDB, through a file in {@code java.io.tmpdir}. */
public final class NativeLibrary {

    private static final String PREFIX = "holdfast-native";

    /** Another process may be about to load a file that is younger than this. */
    private static final Duration LOADING_TIME = Duration.ofMinutes(10);

    private NativeLibrary() {}

    /** Loads the library unless it is loaded. Its file is deleted at once, because a killed node would leave it behind. */
    public static synchronized void load() throws IOException {
        if (RocksDB.rocksdbVersion() != null) {
            return;
        }
        var directory = Files.createTempDirectory(PREFIX);
        try {
            NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
            RocksDB.loadLibrary();
        } catch (UnsatisfiedLinkError | RuntimeException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            if (Platform.CURRENT.canDeleteFilesInUse()) {
                FileTree.delete(directory);
            } else {
                deleteEarlierThan(directory);
            }
        }
    }

    private static void deleteEarlierThan(Path own) throws IOException {
        long limit = FileTree.lastModified(own) - LOADING_TIME.toMillis();
        try (var directories = Files.newDirectoryStream(own.resolveSibling("."), PREFIX + "*")) {
            for (var directory : directories) {
                try {
                    if (FileTree.lastModified(directory) < limit) {
                        FileTree.delete(directory);
                    }
                } catch (IOException _) {
                    // The process that loaded it is still running.
                }
            }
        }
    }
}

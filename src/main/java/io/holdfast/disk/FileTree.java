package io.holdfast.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;

/** Operations on whole directories: delete, force to disk, last modification. */
final class FileTree {

    private FileTree() {}

    /** Deletes a file or a directory with its content. Does nothing if it does not exist. */
    static void delete(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        try (var files = Files.walk(root)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (NoSuchFileException e) {
            if (Files.exists(root)) {
                throw e;
            }
        }
    }

    /** When anything in a directory was last written, in milliseconds of the system's clock. */
    static long lastModified(Path root) throws IOException {
        try (var files = Files.walk(root)) {
            long last = 0;
            for (var file : files.toList()) {
                last = Math.max(last, Files.getLastModifiedTime(file).toMillis());
            }
            return last;
        }
    }

    /** Syncs every file in a directory, and its directory entry, to disk. */
    static void force(Path directory) throws IOException {
        try (var files = Files.newDirectoryStream(directory)) {
            for (var file : files) {
                forceFile(file);
            }
        }
        forceFile(directory);
    }

    static void forceFile(Path file) throws IOException {
        Platform.CURRENT.force(file);
    }
}

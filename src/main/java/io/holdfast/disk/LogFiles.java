package io.holdfast.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** The directory with the files of a group's log, term and vote. */
public final class LogFiles {

    private LogFiles() {}

    /** Syncs the directory to disk, so that a power cut does not undo a rename. */
    public static void forceNames(Path groupDirectory) {
        var current = groupDirectory.resolve("current");
        try {
            FileTree.forceFile(current);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot force " + current, e);
        }
    }

    /** The total size of the log's files; 0 if there are none. */
    public static long bytes(Path groupDirectory) {
        var current = groupDirectory.resolve("current");
        if (!Files.isDirectory(current)) {
            return 0;
        }
        try (var files = Files.newDirectoryStream(current, "log_*")) {
            long bytes = 0;
            for (var file : files) {
                bytes += size(file);
            }
            return bytes;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list " + current, e);
        }
    }

    /** The size of a file; 0 if it has been purged meanwhile. */
    private static long size(Path file) throws IOException {
        try {
            return Files.size(file);
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    /** The term that is stored beside a log which {@link LogRepair} has examined; 0 if there is none. */
    public static long storedTerm(Path groupDirectory) {
        try {
            return new RaftMetadata(groupDirectory.resolve("current")).term();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the term in " + groupDirectory, e);
        }
    }

    /** The encoded log entry with the group's last applied configuration; empty if there is none. */
    public static byte[] storedConfiguration(Path groupDirectory) throws IOException {
        var file = new RaftMetadata(groupDirectory.resolve("current")).configurationFile();
        return Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    }
}

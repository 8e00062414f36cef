package io.holdfast.disk;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Checks whether this process may read and write the node's files in its data directory. */
public final class DataAccess {

    /** The files that the node itself writes; the root of a volume may have more, such as {@code lost+found}. */
    private static final Pattern OWN = Pattern.compile(
            "identity\\.json|feature-level|activity-counters|spare|(durable|absent|clock)-.+|raft|audit");

    private DataAccess() {}

    /** @throws AccessDeniedException names the data directory, and the first inaccessible file as its other file */
    public static void check(Path dataDir) throws IOException {
        require(dataDir, dataDir);
        try (var entries = Files.newDirectoryStream(
                dataDir, entry -> OWN.matcher(entry.getFileName().toString()).matches())) {
            for (var entry : entries) {
                checkAll(dataDir, entry);
            }
        }
    }

    private static void checkAll(Path dataDir, Path file) throws IOException {
        require(dataDir, file);
        if (Files.isDirectory(file)) {
            try (var entries = Files.newDirectoryStream(file)) {
                for (var entry : entries) {
                    checkAll(dataDir, entry);
                }
            }
        }
    }

    private static void require(Path dataDir, Path file) throws IOException {
        boolean isAccessible = Files.isReadable(file)
                && Files.isWritable(file)
                && (!Files.isDirectory(file) || Files.isExecutable(file));
        if (!isAccessible && Files.exists(file)) {
            throw new AccessDeniedException(dataDir.toString(), file.toString(), null);
        }
    }
}

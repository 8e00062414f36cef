package io.holdfast.disk;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The database files of a snapshot, in a directory beside the snapshot's file and named after it. Most of them never
 * change again and are shared, as hard links, with the live database and with other snapshots.
 */
public final class StoreFiles {

    private static final Logger LOG = LoggerFactory.getLogger(StoreFiles.class);
    private static final String SNAPSHOT = "snapshot.";
    private static final String PREFIX = "shelf.";
    private static final String MD5 = ".md5";

    private StoreFiles() {}

    /** The directory with the database files of this snapshot; it does not exist if there are none. */
    public static Path of(Path snapshot) {
        return snapshot.resolveSibling(
                PREFIX + snapshot.getFileName().toString().substring(SNAPSHOT.length()));
    }

    /** The snapshot that a directory of database files belongs to. */
    static Path snapshotOf(Path directory) {
        return directory.resolveSibling(
                SNAPSHOT + directory.getFileName().toString().substring(PREFIX.length()));
    }

    /** The files in the directory, in order of name, without the MD5 files that the consensus library adds. */
    public static List<StoreFile> list(Path directory) {
        try (var files = Files.newDirectoryStream(directory)) {
            var found = new ArrayList<StoreFile>();
            for (var file : files) {
                var name = file.getFileName().toString();
                if (!name.endsWith(MD5)) {
                    add(found, name, file);
                }
            }
            found.sort(Comparator.comparing(StoreFile::name));
            return found;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list " + directory, e);
        }
    }

    /** Adds a file, unless the database has deleted it meanwhile. */
    private static void add(List<StoreFile> found, String name, Path file) throws IOException {
        try {
            found.add(new StoreFile(name, Files.size(file)));
        } catch (NoSuchFileException e) {
            LOG.debug("skipped a file that was deleted concurrently: {}", file);
        }
    }

    /** The size of the files in one directory that are not in the other as well. Shared files have the same names. */
    public static long bytesNotIn(Path directory, Path other) {
        var shared = new HashSet<>(list(other));
        return bytes(list(directory).stream().filter(file -> !shared.contains(file)));
    }

    public static long bytes(Path directory) {
        return bytes(list(directory).stream());
    }

    private static long bytes(Stream<StoreFile> files) {
        return files.mapToLong(StoreFile::bytes).sum();
    }

    /** Compares the directory with the snapshot's list of files; returns the damage, or null if there is none. */
    static @Nullable String damage(Path directory, List<StoreFile> files) throws IOException {
        for (var file : files) {
            var path = directory.resolve(file.name());
            if (!Files.isRegularFile(path)) {
                return path + " is missing";
            }
            long bytes = Files.size(path);
            if (bytes != file.bytes()) {
                return path + " has " + bytes + " bytes instead of " + file.bytes();
            }
        }
        return null;
    }

    /** Fills an empty directory with the database files of a snapshot. */
    static void link(Path snapshot, Path live) throws IOException {
        for (var file : list(snapshot)) {
            var from = snapshot.resolve(file.name());
            var to = live.resolve(file.name());
            if (isFinal(file.name())) {
                linkOrCopy(from, to);
            } else {
                Files.copy(from, to);
            }
        }
    }

    /** Shares an immutable file, or copies it where a hard link cannot be created, or might not be deletable. */
    static void linkOrCopy(Path from, Path to) throws IOException {
        if (Platform.CURRENT.canDeleteFilesInUse()) {
            try {
                Files.createLink(to, from);
                return;
            } catch (UnsupportedOperationException | FileSystemException _) {
                // Any failure other than a lack of hard links recurs in the copy.
            }
        }
        Files.copy(from, to);
        FileTree.forceFile(to);
    }

    /** Whether a file of this name is never written to once it is complete. */
    private static boolean isFinal(String name) {
        return name.endsWith(".sst") || name.endsWith(".blob");
    }

    /**
     * Makes a checkpoint of the database durable. The database has already forced the files that are shared with it,
     * and the copied ones are small.
     */
    static void forceCopied(Path directory) throws IOException {
        for (var file : list(directory)) {
            if (!isFinal(file.name())) {
                FileTree.forceFile(directory.resolve(file.name()));
            }
        }
        FileTree.forceFile(directory);
        AtomicFile.forceDirectoryOf(directory);
    }

    static byte[] encode(List<StoreFile> files) {
        try {
            var bytes = new ByteArrayOutputStream();
            var out = new DataOutputStream(bytes);
            out.writeInt(files.size());
            for (var file : files) {
                out.writeUTF(file.name());
                out.writeLong(file.bytes());
            }
            return bytes.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<StoreFile> decode(byte[] bytes) throws IOException {
        var in = new DataInputStream(new ByteArrayInputStream(bytes));
        int count = in.readInt();
        var files = new ArrayList<StoreFile>();
        for (int i = 0; i < count; i++) {
            files.add(new StoreFile(in.readUTF(), in.readLong()));
        }
        return List.copyOf(files);
    }
}

package io.holdfast.disk;

import io.holdfast.files.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * A copy of a snapshot and its database files, which stays while the group takes new snapshots and removes the old
 * ones. It consists mostly of hard links, so it is created quickly and uses space only for files that the group no
 * longer needs.
 */
public final class SnapshotCopy implements Closeable {

    /** The name of the main snapshot file in a copy. */
    public static final String SNAPSHOT = "snapshot";

    /** The directory of the database files in a copy, with a slash at its end. */
    public static final String STORES = "stores/";

    private final Path directory;
    private final List<StoreFile> files;

    private SnapshotCopy(Path directory) throws IOException {
        this.directory = directory;
        this.files = filesIn(directory);
    }

    /** Copies a snapshot to a directory that does not exist yet. */
    public static SnapshotCopy of(Path snapshot, Path directory) throws IOException {
        try {
            PrivateFiles.createDirectories(directory);
            StoreFiles.linkOrCopy(snapshot, directory.resolve(SNAPSHOT));
            var stores = StoreFiles.of(snapshot);
            if (Files.isDirectory(stores)) {
                StoreFiles.link(stores, Files.createDirectory(directory.resolve(STORES)));
            }
            var copy = new SnapshotCopy(directory);
            if (!Files.exists(snapshot)) {
                // A snapshot file is deleted before its database files, so if it is gone now, some of those may have
                // been missed.
                throw new NoSuchFileException(snapshot.toString());
            }
            return copy;
        } catch (IOException | UncheckedIOException e) {
            deleteAll(directory);
            throw e;
        }
    }

    /** Deletes a directory with unused copies. */
    public static void deleteAll(Path directory) {
        try {
            FileTree.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + directory, e);
        }
    }

    /** The files of the copy, starting with the main snapshot file. */
    public List<StoreFile> files() {
        return files;
    }

    /** The files in a directory with the layout of a copy, starting with the main snapshot file. */
    public static List<StoreFile> filesIn(Path directory) throws IOException {
        var files = new ArrayList<StoreFile>();
        files.add(new StoreFile(SNAPSHOT, Files.size(directory.resolve(SNAPSHOT))));
        var stores = directory.resolve(STORES);
        if (Files.isDirectory(stores)) {
            StoreFiles.list(stores).forEach(file -> files.add(new StoreFile(STORES + file.name(), file.bytes())));
        }
        return List.copyOf(files);
    }

    /** Reads up to {@code max} bytes of a file from this position on; the result is empty at the end of the file. */
    public byte[] read(String file, long from, int max) throws IOException {
        if (files.stream().noneMatch(known -> known.name().equals(file))) {
            throw new IOException("there is no file " + file + " in the snapshot");
        }
        try (var channel = FileChannel.open(directory.resolve(file), StandardOpenOption.READ)) {
            var bytes = ByteBuffer.allocate(Math.clamp(channel.size() - from, 0, max));
            while (bytes.hasRemaining() && channel.read(bytes, from + bytes.position()) >= 0) {
                // read until the buffer is full
            }
            return bytes.array();
        }
    }

    @Override
    public void close() {
        deleteAll(directory);
    }
}

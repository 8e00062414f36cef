package io.holdfast.disk;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * Replaces a file atomically: after a crash it has the old content or the new, never a part of it. The content is
 * forced before the rename and the directory after it; without the second, a power cut can undo the rename.
 */
public final class AtomicFile {

    static final String TEMPORARY = ".tmp";

    /** Writes the new content. */
    public interface Content {

        void writeTo(OutputStream out) throws IOException;
    }

    /** Changes the written file before it replaces the old one. */
    interface Correction {

        void applyTo(FileChannel written) throws IOException;
    }

    private AtomicFile() {}

    public static void write(Path file, Content content) throws IOException {
        write(file, content, _ -> {});
    }

    static void write(Path file, Content content, Correction correction) throws IOException {
        var temporary = file.resolveSibling(file.getFileName() + TEMPORARY);
        try (var channel = FileChannel.open(
                temporary, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            var out = new BufferedOutputStream(Channels.newOutputStream(channel));
            content.writeTo(out);
            out.flush();
            correction.applyTo(channel);
            channel.force(true);
        }
        move(temporary, file);
    }

    /** Moves a file or directory within one file system, replacing an existing file, and forces the rename to disk. */
    public static void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        forceDirectoryOf(to);
    }

    static void forceDirectoryOf(Path file) throws IOException {
        var directory = file.toAbsolutePath().getParent();
        if (directory != null) {
            FileTree.forceFile(directory);
        }
    }
}

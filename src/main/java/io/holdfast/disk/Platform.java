package io.holdfast.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The differences between operating systems. Linux and macOS have none that matter to a node. */
public enum Platform {
    POSIX,
    WINDOWS;

    public static final Platform CURRENT = System.getProperty("os.name", "").startsWith("Windows") ? WINDOWS : POSIX;

    /** Syncs a file or a directory. Windows cannot open a directory, and syncs only files that are open for writing. */
    void force(Path file) throws IOException {
        if (this == WINDOWS && Files.isDirectory(file)) {
            return;
        }
        try (var channel =
                FileChannel.open(file, this == WINDOWS ? StandardOpenOption.WRITE : StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Whether a file can always be deleted at once while it is open or loaded, even under another name. */
    boolean canDeleteFilesInUse() {
        return this == POSIX;
    }
}

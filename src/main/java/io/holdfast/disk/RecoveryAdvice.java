package io.holdfast.disk;

import java.nio.file.Path;

/**
 * The advice in error messages about unsafe storage. It never says to delete anything: if too many nodes are gone, the
 * directory may be the only copy.
 */
public final class RecoveryAdvice {

    private RecoveryAdvice() {}

    public static String about(Path dataDir) {
        return "if a majority of the nodes is running, move the content of " + dataDir
                + " elsewhere and start this node again: it rejoins as a new member and catches up; if not, keep it, and see"
                + " docs/operate/backup.md";
    }

    /** The recovery advice for the directory that contains this file. */
    static String aboutDirectoryOf(Path file) {
        var directory = file.toAbsolutePath().getParent();
        return about(directory == null ? file : directory);
    }
}

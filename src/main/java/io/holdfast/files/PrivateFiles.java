package io.holdfast.files;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Keeps other users out of a node's files. The group is trusted, since a volume is often writable only that way. */
public final class PrivateFiles {

    private static final String MODE = "unix:mode";
    private static final int OTHERS = 0007;
    private static final int STICKY = 01000;

    private PrivateFiles() {}

    /** Creates a directory and its missing parents without access for others. Existing ones are unchanged. */
    public static Path createDirectories(Path directory) throws IOException {
        return hasModes(directory)
                ? Files.createDirectories(
                        directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxrwx---")))
                : Files.createDirectories(directory);
    }

    /** Withdraws the access of others to a file or directory, if this process may change its mode. */
    public static void restrict(Path file) throws IOException {
        int mode = mode(file);
        try {
            if ((mode & OTHERS) != 0) {
                // Unlike POSIX permissions, the mode includes the set-group-ID bit, which Kubernetes relies on.
                Files.setAttribute(file, MODE, mode & ~OTHERS);
            }
        } catch (FileSystemException _) {
            // It belongs to another user, or its file system has fixed modes.
        }
    }

    /** Whether others need a directory: it is sticky like {@code /tmp}, or has a subdirectory that is open to them. */
    public static boolean isShared(Path directory) throws IOException {
        try (var open =
                Files.newDirectoryStream(directory, entry -> Files.isDirectory(entry) && (mode(entry) & OTHERS) != 0)) {
            return (mode(directory) & STICKY) != 0 || open.iterator().hasNext();
        }
    }

    private static int mode(Path file) throws IOException {
        return hasModes(file) ? (int) Files.getAttribute(file, MODE) : 0;
    }

    private static boolean hasModes(Path file) {
        return file.getFileSystem().supportedFileAttributeViews().contains("unix");
    }
}

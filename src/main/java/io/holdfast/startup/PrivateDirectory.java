package io.holdfast.startup;

import io.holdfast.store.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Provides a directory that no other user can write or replace, so that classes can be loaded from it. */
final class PrivateDirectory {

    private static final String NAME = "holdfast-jars";
    private static final int ROOT = 0;
    private static final int GROUP = 0070;
    private static final int OTHERS = 0007;
    private static final int WRITABLE = 0222;

    /** In such a directory, only the owner of an entry can rename or delete it. */
    private static final int STICKY = 01000;

    private PrivateDirectory() {}

    /**
     * Returns this user's directory in a parent, and creates both if necessary.
     *
     * @throws IOException also if another user can change the directory or one of its ancestors
     */
    static Path in(Path parent) throws IOException {
        return create(parent, GROUP | OTHERS);
    }

    /** Like {@link #in}, for a data directory. Its group is trusted, since a volume is often writable only that way. */
    static Path sharedWithGroupIn(Path parent) throws IOException {
        return create(parent, OTHERS);
    }

    /** @param untrusted the bits of a mode that belong to untrusted users */
    private static Path create(Path parent, int untrusted) throws IOException {
        if (!Platform.CURRENT.hasFileModes()) {
            return Files.createDirectories(parent.toAbsolutePath().resolve(NAME));
        }
        var ownerOnly = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
        var real = Files.createDirectories(parent, ownerOnly).toRealPath();
        int user = currentUser(real);
        for (var ancestor = real; ancestor != null; ancestor = ancestor.getParent()) {
            int owner = attribute(ancestor, "uid");
            int mode = attribute(ancestor, "mode");
            if ((owner != user && owner != ROOT) || ((mode & untrusted & WRITABLE) != 0 && (mode & STICKY) == 0)) {
                throw new IOException("another user can write " + ancestor);
            }
        }
        var directory = Files.createDirectories(real.resolve(NAME + "-" + user), ownerOnly);
        if (attribute(directory, "uid") != user
                || Files.isSymbolicLink(directory)
                || (attribute(directory, "mode") & untrusted) != 0) {
            throw new IOException(directory + " must be a directory of this user with the mode 700");
        }
        return directory;
    }

    /** The user of a container may have no name, so the id is read from a new file. */
    private static int currentUser(Path directory) throws IOException {
        var file = Files.createTempFile(directory, "holdfast", null);
        try {
            return attribute(file, "uid");
        } finally {
            Files.delete(file);
        }
    }

    private static int attribute(Path file, String name) throws IOException {
        return (int) Files.getAttribute(file, "unix:" + name, LinkOption.NOFOLLOW_LINKS);
    }
}

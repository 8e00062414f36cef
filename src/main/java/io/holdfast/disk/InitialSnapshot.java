package io.holdfast.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Creates the directory of a group that begins with the state of a snapshot instead of an empty one. */
public final class InitialSnapshot {

    private InitialSnapshot() {}

    /**
     * Moves the copy of a snapshot into a new directory of the group, which Ratis then opens as after a restart.
     *
     * @param copy a directory created by {@link SnapshotCopy}
     * @param position the log position in the snapshot's header
     * @param configuration the log entry with the members of the group
     */
    public static void install(Path copy, Path groupDirectory, SnapshotHeader position, byte[] configuration)
            throws IOException {
        FileTree.delete(groupDirectory);
        new FormerMembership(position.term(), "", position.index(), false).begin(groupDirectory);
        var current = new RaftMetadata(groupDirectory.resolve("current"));
        AtomicFile.write(current.configurationFile(), out -> out.write(configuration));
        var snapshot = groupDirectory.resolve("sm").resolve("snapshot." + position.term() + "_" + position.index());
        var stores = copy.resolve(SnapshotCopy.STORES);
        if (Files.exists(stores)) {
            Files.move(stores, StoreFiles.of(snapshot));
        }
        Files.move(copy.resolve(SnapshotCopy.SNAPSHOT), snapshot);
        SnapshotFile.force(snapshot);
        SnapshotDirectory.writeMd5(snapshot);
    }
}

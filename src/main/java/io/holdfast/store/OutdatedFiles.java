package io.holdfast.store;

import io.holdfast.core.NodeFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The groups and the identity of a node whose disk is missing acknowledged entries. They are moved into their own
 * directory, where they stay until the node has the cluster's state again: should the other nodes be lost, this is the
 * best copy that is left.
 */
public final class OutdatedFiles {

    private static final String DIRECTORY = "outdated";

    /**
     * The directory's name while it is being deleted, so that a partial deletion is not mistaken for an interrupted
     * move.
     */
    private static final String DELETED = "outdated-deleted";

    private static final List<String> PREFIXES = List.of("raft", "durable-", "absent-", "diverged-");

    private final Path dataDir;
    private final Path directory;

    public OutdatedFiles(Path dataDir) {
        this.dataDir = dataDir;
        this.directory = dataDir.resolve(DIRECTORY);
    }

    public Path directory() {
        return directory;
    }

    public boolean exists() {
        return Files.isDirectory(directory);
    }

    /** Completes a move or a deletion that was interrupted. */
    public void complete() {
        deleteRenamed();
        if (exists() && !Files.exists(directory.resolve(NodeFiles.IDENTITY))) {
            move();
        }
    }

    /** Moves the data away, so that the node starts as one with an empty disk. An earlier copy is deleted. */
    public void setAside() {
        delete();
        move();
    }

    private void move() {
        moveData(dataDir, directory);
    }

    /** Moves the groups and the identity to a directory, which is created first; may be repeated after a crash. */
    static void moveData(Path dataDir, Path directory) {
        try {
            Files.createDirectories(directory);
            AtomicFile.forceDirectoryOf(directory);
            for (var file : files(dataDir)) {
                AtomicFile.move(file, directory.resolve(file.getFileName().toString()));
            }
            // The identity is moved last, so that an interrupted move is detected and completed.
            if (!Files.exists(directory.resolve(NodeFiles.IDENTITY))) {
                AtomicFile.move(dataDir.resolve(NodeFiles.IDENTITY), directory.resolve(NodeFiles.IDENTITY));
            }
            FileTree.forceFile(dataDir);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot move this node's data to " + directory, e);
        }
    }

    private static List<Path> files(Path dataDir) throws IOException {
        var files = new ArrayList<Path>();
        try (var all = Files.newDirectoryStream(dataDir)) {
            for (var file : all) {
                var name = file.getFileName().toString();
                if (PREFIXES.stream().anyMatch(name::startsWith)) {
                    files.add(file);
                }
            }
        }
        return files;
    }

    /** Deletes the copy, if there is one. */
    public void delete() {
        deleteRenamed();
        if (exists()) {
            try {
                AtomicFile.move(directory, dataDir.resolve(DELETED));
            } catch (IOException e) {
                throw new UncheckedIOException("cannot delete " + directory, e);
            }
            deleteRenamed();
        }
    }

    private void deleteRenamed() {
        try {
            FileTree.delete(dataDir.resolve(DELETED));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + dataDir.resolve(DELETED), e);
        }
    }
}

package io.holdfast.cluster;

import io.holdfast.core.NodeFiles;
import io.holdfast.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.springframework.core.env.Environment;

/** Locates the data directory of this node for components that start before the node itself. */
public final class NodeDirectory {

    /** The default of {@code holdfast.node.id}. */
    public static final String DEFAULT_NODE = "n1";

    private static final String SUBDIRECTORIES = "{raft,audit,quarantine*,snapshot-copies,restore-unpacked}";

    private NodeDirectory() {}

    public static Path of(Environment environment) {
        var configured = environment.getProperty("holdfast.node.data-dir");
        return configured == null
                ? defaultFor(environment.getProperty("holdfast.node.id", DEFAULT_NODE))
                : Path.of(configured);
    }

    /** The default of {@code holdfast.node.data-dir}. */
    public static Path defaultFor(String node) {
        return Path.of("data", node);
    }

    /**
     * Creates a data directory unless it exists, and keeps other users out. Its subdirectories are private too, because it may
     * be shared, or belong to another user.
     */
    public static void create(Path directory) throws IOException {
        PrivateFiles.createDirectories(directory);
        try (var entries = Files.newDirectoryStream(directory, SUBDIRECTORIES)) {
            for (var entry : entries) {
                PrivateFiles.restrict(entry);
            }
        }
        if (!PrivateFiles.isShared(directory)) {
            PrivateFiles.restrict(directory);
        }
    }

    /** Whether a node has run in this directory. */
    public static boolean hasData(Path directory) {
        return Files.exists(directory.resolve(NodeFiles.IDENTITY));
    }
}

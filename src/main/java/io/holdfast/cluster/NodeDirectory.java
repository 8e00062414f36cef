package io.holdfast.cluster;

import io.holdfast.core.NodeFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.springframework.core.env.Environment;

/** Locates the data directory of this node for components that start before the node itself. */
public final class NodeDirectory {

    /** The default of {@code holdfast.node.id}. */
    public static final String DEFAULT_NODE = "n1";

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

    /** Creates a directory and its missing parents, accessible only to their owner and group. Existing ones are unchanged. */
    public static void create(Path directory) throws IOException {
        if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxrwx---")));
        } else {
            Files.createDirectories(directory);
        }
    }

    /** Whether a node has run in this directory. */
    public static boolean hasData(Path directory) {
        return Files.exists(directory.resolve(NodeFiles.IDENTITY));
    }
}

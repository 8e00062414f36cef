package io.holdfast.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** Disks for the data of the nodes of a cluster, one for each. */
final class NodeDisks {

    private final Path directory;
    private final Map<String, DiskImage> disks = new TreeMap<>();

    /** Skips the test where there can be none. */
    NodeDisks(int nodes) throws IOException {
        var parent = Files.createDirectories(Path.of("target", "disks").toAbsolutePath());
        directory = Files.createTempDirectory(parent, "nodes-");
        for (int number = 1; number <= nodes; number++) {
            var node = "n" + number;
            disks.put(node, DiskImage.create(directory, node));
        }
    }

    /** The plan of a cluster that uses them. */
    ClusterPlan under(ClusterPlan plan) {
        return plan.with("holdfast.node.data-dir", directory.resolve("{node}"));
    }

    DiskImage of(String node) {
        return disks.get(node);
    }

    /** Ends the nodes. Their disks go with the logs: deleted, or kept after a failure. */
    void close(ProcessCluster cluster) throws IOException {
        cluster.names().forEach(cluster::killIfRunning);
        for (var disk : disks.values()) {
            disk.close();
            Files.move(disk.image(), cluster.directory().resolve(disk.image().getFileName()));
        }
        Node.delete(directory);
    }
}

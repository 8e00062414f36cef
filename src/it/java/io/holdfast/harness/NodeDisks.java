package io.holdfast.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** One disk image for the data of each node in a cluster. */
public final class NodeDisks {

    private final Path directory;
    private final Map<String, DiskImage> disks = new TreeMap<>();

    /** Skips the test if disk images are not supported. */
    public NodeDisks(int nodes) throws IOException {
        var parent = Files.createDirectories(Path.of("target", "disks").toAbsolutePath());
        directory = Files.createTempDirectory(parent, "nodes-");
        for (int number = 1; number <= nodes; number++) {
            var node = "n" + number;
            disks.put(node, DiskImage.create(directory, node));
        }
    }

    /** Returns the plan with each node's data directory on its disk image. */
    public ClusterPlan under(ClusterPlan plan) {
        return plan.with("holdfast.node.data-dir", directory.resolve("{node}"));
    }

    public DiskImage of(String node) {
        return disks.get(node);
    }

    /** Stops the nodes. Like the logs, the disks are deleted unless the test failed. */
    public void close(ProcessCluster cluster) throws IOException {
        cluster.names().forEach(cluster::killIfRunning);
        for (var disk : disks.values()) {
            disk.close();
            Files.move(disk.image(), cluster.directory().resolve(disk.image().getFileName()));
        }
        Node.delete(directory);
    }
}

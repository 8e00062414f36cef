package io.holdfast.harness;

import io.holdfast.harness.Reply.Answered;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.NoSuchElementException;

/**
 * A node's resource use; the heap is measured right after a garbage collection.
 *
 * @param store RocksDB's write buffers and block cache
 * @param owners the resident memory by {@linkplain ResidentMemory#byOwner owner}
 */
public record NodeFootprint(
        long heap,
        long direct,
        long store,
        long resident,
        long threads,
        long files,
        long disk,
        Map<String, Long> owners) {

    /** The native allocations of libraries that no declared limit bounds. */
    public long libraries() {
        return owners.get(ResidentMemory.LIBRARIES) - store;
    }

    public static NodeFootprint of(ProcessCluster cluster, HttpApi http, String node) throws IOException {
        long pid = cluster.pid(node);
        Jcmd.run(pid, "GC.run");
        var process = Path.of("/proc", "" + pid);
        return new NodeFootprint(
                metric(http, node, "jvm.memory.used?tag=area:heap"),
                metric(http, node, "jvm.buffer.memory.used?tag=id:direct"),
                metric(http, node, "holdfast.limit.used?tag=limit:store-memory"),
                1_024 * status(process, "VmRSS"),
                status(process, "Threads"),
                count(process.resolve("fd")),
                size(cluster.dataDirectory(node)),
                ResidentMemory.byOwner(pid));
    }

    private static long metric(HttpApi http, String node, String name) {
        if (http.get(node, "/actuator/metrics/" + name) instanceof Answered answered && answered.status() == 200) {
            return answered.body().path("measurements").path(0).path("value").asLong();
        }
        throw new NoSuchElementException(node + " does not report " + name);
    }

    private static long status(Path process, String field) throws IOException {
        for (var line : Files.readAllLines(process.resolve("status"))) {
            if (line.startsWith(field + ":")) {
                return Long.parseLong(line.replaceAll("\\D", ""));
            }
        }
        throw new NoSuchElementException(field + " of " + process);
    }

    private static long count(Path directory) throws IOException {
        try (var entries = Files.list(directory)) {
            return entries.count();
        }
    }

    /** Files may be created and deleted during the count. */
    private static long size(Path directory) throws IOException {
        long bytes = 0;
        try (var entries = Files.newDirectoryStream(directory)) {
            for (var entry : entries) {
                bytes += Files.isDirectory(entry) ? size(entry) : Files.size(entry);
            }
        } catch (NoSuchFileException _) {
            return bytes;
        }
        return bytes;
    }
}

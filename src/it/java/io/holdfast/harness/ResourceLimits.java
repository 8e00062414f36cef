package io.holdfast.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/** Limits the threads and the CPU time of node processes, as a container does. Needs root and control groups. */
public final class ResourceLimits implements AutoCloseable {

    private static final Path ROOT = Path.of("/sys/fs/cgroup");
    private static final boolean IS_UNIFIED = Files.exists(ROOT.resolve("cgroup.controllers"));

    private final ProcessCluster cluster;
    private final Set<Path> groups = new HashSet<>();

    public ResourceLimits(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    public static void assumeAvailable() throws IOException {
        assumeTrue(isAvailable("cpu") && isAvailable("pids"), "needs root and the cgroup controllers cpu and pids");
    }

    private static boolean isAvailable(String controller) throws IOException {
        return Files.isWritable(hierarchy(controller))
                && (!IS_UNIFIED
                        || Set.of(Files.readString(ROOT.resolve("cgroup.subtree_control"))
                                        .split("\\s"))
                                .contains(controller));
    }

    /** The node keeps its threads, but cannot start any. */
    public void exhaustThreads(String node) {
        set(node, "pids", "pids.max", 1);
    }

    /** Gives the node this share of one processor, with precedence over other processes. */
    public void limitCpu(String node, int percent) {
        set(node, "cpu", IS_UNIFIED ? "cpu.weight" : "cpu.shares", IS_UNIFIED ? 2_000 : 20_000);
        set(node, "cpu", IS_UNIFIED ? "cpu.max" : "cpu.cfs_quota_us", percent * 1_000);
    }

    private void set(String node, String controller, String file, int value) {
        var pid = Long.toString(cluster.pid(node));
        try {
            var group = Files.createDirectories(hierarchy(controller).resolve("holdfast-test-" + pid));
            groups.add(group);
            Files.writeString(group.resolve("cgroup.procs"), pid);
            Files.writeString(group.resolve(file), Integer.toString(value));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path hierarchy(String controller) {
        return IS_UNIFIED ? ROOT : ROOT.resolve(controller);
    }

    /** Lifts all limits. */
    @Override
    public void close() {
        // A group is busy while one of its threads is exiting.
        groups.forEach(group -> Eventually.within(Duration.ofSeconds(30), () -> delete(group)));
    }

    private static boolean delete(Path group) {
        try {
            for (var pid : Files.readAllLines(group.resolve("cgroup.procs"))) {
                Files.writeString(group.resolveSibling("cgroup.procs"), pid);
            }
            Files.delete(group);
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}

package io.holdfast.process;

import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.embedded.EmbeddedNode;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.Jcmd;
import io.holdfast.harness.Node;
import io.holdfast.harness.NodeLogFiles;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RetryingClient;
import io.holdfast.harness.WallClocks;
import io.holdfast.testing.Eventually;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An embedded node behaves like a process, uses its own runtime, and releases everything when it ends. */
@Timeout(600)
class EmbeddedNodeIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** Pools of the JVM, which all nodes share. Their idle threads end by themselves. */
    private static final String SHARED_THREADS =
            "(ForkJoinPool|VirtualThread|peer-writer|peer-lookup|process reaper).*";

    @RegisterExtension
    final FailureArtifacts artifacts = new FailureArtifacts();

    private ProcessCluster cluster;

    @BeforeEach
    void open() {
        assumeTrue(EmbeddedNode.isEnabled(), "all nodes are processes");
        cluster = artifacts.of(ProcessCluster.open(ClusterPlan.of("embedded", 1).with("holdfast.data-groups", 1)));
    }

    @Test
    void killedNodeReplaysItsLogWhereasAStoppedOneTakesASnapshot() {
        try (var api = new RetryingClient(cluster)) {
            api.post("n1", "/locks/kept/acquire", Map.of("owner", "alice", "ttl", "10m"));

            cluster.kill("n1");
            assertThat(cluster.exitCode("n1")).hasValue(137);
            assertThat(NodeLogFiles.of(cluster, "n1").snapshots()).isEmpty();

            cluster.repair();
            assertThat(api.get("n1", "/locks/kept").path("holders")).hasSize(1);

            cluster.stop("n1");
            assertThat(cluster.exitCode("n1")).hasValue(143);
            assertThat(NodeLogFiles.of(cluster, "n1").snapshots()).isNotEmpty();
        }
    }

    @Test
    void instantsInRequestsAreComparedWithTheInjectedClock() {
        var inAnHour = Instant.now().plus(Duration.ofHours(1)).toString();
        var batch = Map.of("messages", List.of(Map.of("body", "x", "deliverAt", inAnHour)));
        try (var api = new RetryingClient(cluster)) {
            api.put("n1", "/queues/timed", Map.of("shards", 1));
            api.post("n1", "/queues/timed/messages/batch", batch);
            assertThat(api.post("n1", "/queues/timed/receive", Map.of()).path("messages"))
                    .isEmpty();

            WallClocks.set(cluster, "n1", Duration.ofHours(2));
            api.post("n1", "/queues/timed/messages/batch", batch);
            assertThat(api.post("n1", "/queues/timed/receive", Map.of()).path("messages"))
                    .hasSize(1);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void endedNodeLeavesNoThreadDescriptorOrState() throws IOException {
        // The first run initializes what the JVM keeps.
        useAndEnd(cluster::stop);
        long nodes = reachableNodes();
        var threads = Thread.getAllStackTraces().keySet();
        var descriptors = descriptors().toList();

        useAndEnd(cluster::kill);
        useAndEnd(cluster::stop);
        try (var _ = new ServerSocket(cluster.peerPort("n1"), 1, InetAddress.getLoopbackAddress())) {
            cluster.start("n1");
            assertThat(cluster.awaitExit("n1", TIMEOUT))
                    .as("a peer port in use")
                    .isNotZero();
        }
        Node.delete(NodeLogFiles.raftDirectory(cluster, "n1"));
        cluster.start("n1");
        assertThat(cluster.awaitExit("n1", TIMEOUT)).as("a refused start").isEqualTo(74);

        Eventually.until(TIMEOUT, "the threads to end", () -> threadsBesides(threads), List::isEmpty);
        Eventually.until(
                TIMEOUT,
                "the descriptors to be closed",
                () -> descriptors().filter(not(descriptors::contains)).toList(),
                List::isEmpty);
        Eventually.until(TIMEOUT, nodes + " reachable nodes", EmbeddedNodeIT::reachableNodes, now -> now <= nodes);
    }

    private void useAndEnd(Consumer<String> end) {
        cluster.repair();
        try (var api = new RetryingClient(cluster)) {
            api.put("n1", "/queues/jobs", Map.of());
            api.post("n1", "/queues/jobs/messages", Map.of());
            api.put("n1", "/caches/prices", Map.of());
            api.put("n1", "/caches/prices/entries/tea", Map.of());
            api.get("n1", "/caches/prices/entries/tea");
        }
        end.accept("n1");
    }

    private static List<String> threadsBesides(Set<Thread> known) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !known.contains(thread))
                .map(Thread::getName)
                .filter(name -> !name.matches(SHARED_THREADS))
                .toList();
    }

    /** The number and the target of each open descriptor. */
    private static Stream<String> descriptors() {
        return Stream.of(new File("/proc/self/fd").listFiles()).flatMap(link -> {
            try {
                return Stream.of(link.getName() + " " + Files.readSymbolicLink(link.toPath()));
            } catch (IOException _) {
                return Stream.empty();
            }
        });
    }

    private static long reachableNodes() {
        return Jcmd.run(ProcessHandle.current().pid(), "GC.class_histogram")
                .lines()
                .filter(line -> line.strip().endsWith(" io.holdfast.raft.group.LocalNode"))
                .mapToLong(line -> Long.parseLong(line.strip().split("\\s+")[1]))
                .sum();
    }
}

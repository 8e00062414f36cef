package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.CarrierDeadlockAgent;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.Jcmd;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RetryingClient;
import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Raft does not notice that a node's virtual threads are deadlocked, so the node has to recover by itself. */
@Timeout(180)
class CarrierDeadlockIT {

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    @Test
    void aNodeServesAgainAfterAllItsCarriersWerePinned() throws IOException {
        var cluster = ARTIFACTS.of(
                ProcessCluster.open(ClusterPlan.of("carriers", 1).asProcesses().with("holdfast.data-groups", 1)));
        var agent = writeAgent(cluster.directory().toAbsolutePath().resolve("agent.jar"));
        int logLength = cluster.logs("n1").length();

        assertThat(Jcmd.run(cluster.pid("n1"), "JVMTI.agent_load '%s'".formatted(agent)))
                .contains("return code: 0");

        try (var api = new RetryingClient(cluster)) {
            api.put("n1", "/queues/jobs", Map.of());
        }
        Eventually.until(
                Duration.ofSeconds(30),
                "the stall to be logged",
                () -> cluster.logs("n1").substring(logLength),
                log -> log.contains("carriers of virtual threads are occupied"));
    }

    private static Path writeAgent(Path file) throws IOException {
        var manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Agent-Class", CarrierDeadlockAgent.class.getName());
        try (var jar = new JarOutputStream(Files.newOutputStream(file), manifest)) {
            for (var type : CarrierDeadlockAgent.class.getNestMembers()) {
                var name = type.getName().replace('.', '/') + ".class";
                jar.putNextEntry(new JarEntry(name));
                try (var bytes = type.getResourceAsStream("/" + name)) {
                    bytes.transferTo(jar);
                }
            }
        }
        return file;
    }
}

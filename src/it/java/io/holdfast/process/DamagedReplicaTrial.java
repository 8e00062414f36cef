package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.fixture.CommandLineProgram;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.Links;
import io.holdfast.harness.NodeLogFiles;
import io.holdfast.harness.PackagedJar;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.harness.RetryingClient;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.SpeedBound;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** Tests faults that Raft does not tolerate: altered log entries, a rolled-back disk, and the loss of a majority. */
@Timeout(600)
class DamagedReplicaTrial {

    private static final int REBUILD = 75;
    private static final int OUTDATED = 74;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final SpeedBound VERDICT = new SpeedBound("verdict after the log was opened", Duration.ofSeconds(5));

    private static final String BALANCE = "/caches/accounts/entries/balance";

    @RegisterExtension
    final FailureArtifacts artifacts = new FailureArtifacts();

    @TempDir
    private Path work;

    private ProcessCluster cluster;
    private RetryingClient api;

    @BeforeEach
    void open() {
        assumeTrue(Links.supported(), "single links cannot be controlled here");
        // Disable the periodic check, which must not be needed to detect the corruption.
        cluster = artifacts.of(ProcessCluster.open(ClusterPlan.of("damaged", 3)
                .asProcesses()
                .with("holdfast.data-groups", 1)
                .with("holdfast.verify.interval", 0)));
        cluster.expectAlarms();
        api = new RetryingClient(cluster);
    }

    @AfterEach
    void close() {
        if (api != null) {
            api.close();
        }
    }

    private String dataGroupLeader() {
        return Eventually.until(
                TIMEOUT,
                "a leader of the data group",
                () -> api.get("n1", "/cluster").at("/groups/1/leader").asString(""),
                cluster.names()::contains);
    }

    private void awaitLog(String node, String text) {
        Eventually.until(
                TIMEOUT, node + " to log " + text, () -> cluster.logs(node).contains(text), Boolean::booleanValue);
    }

    private Instant loggedAt(String node, String text) {
        var line = cluster.logs(node)
                .lines()
                .filter(one -> one.contains(text))
                .findFirst()
                .orElseThrow();
        return OffsetDateTime.parse(line.substring(0, line.indexOf(' '))).toInstant();
    }

    @Test
    void alteredEntriesAreNeitherServedNorCopiedAndTheirNodeIsRebuilt() throws Exception {
        // n2 misses the entries, so that only one intact copy of them remains.
        cluster.kill("n2");
        api.put("n1", "/caches/accounts", Map.of());
        api.put("n1", "/queues/payments", Map.of("shards", 1));
        api.post("n1", "/locks/ledger/acquire", Map.of("owner", "owner-1000", "ttl", "30m"));
        for (int i = 0; i < 6; i++) {
            api.put("n1", BALANCE, Map.of("value", "owner-1000"));
            api.post("n1", "/queues/payments/messages", Map.of("value", "owner-1000"));
        }
        var victim = dataGroupLeader();
        api.get(victim, "/locks/ledger");
        api.get(victim, "/queues/payments/messages");
        cluster.kill(victim);
        // A retried request can be in the log twice.
        assertThat(NodeLogFiles.alter(cluster, victim, "owner-1000", "owner-9000"))
                .isGreaterThanOrEqualTo(13);
        assertThat(saveFromDisk(victim, work.resolve("altered.tar"))).contains("does not match the checksum");

        cluster.start(victim);
        var answers = new HashSet<String>();
        for (long end = System.nanoTime() + 2 * TIMEOUT.toNanos();
                cluster.isRunning(victim) && System.nanoTime() < end; ) {
            if (!cluster.isRunning("n2") && cluster.logs(victim).contains("postponing the rebuild")) {
                cluster.start("n2");
            }
            for (var node : cluster.names()) {
                for (var path : List.of("/locks/ledger", BALANCE, "/queues/payments/messages")) {
                    if (api.once().get(node, "/api/v1" + path) instanceof Answered answered) {
                        answers.add(answered.body().toString());
                    }
                }
            }
            Thread.sleep(50);
        }

        assertThat(answers)
                .anyMatch(answer -> answer.contains("owner-1000"))
                .noneMatch(answer -> answer.contains("owner-9000"));
        assertThat(cluster.awaitExit(victim, TIMEOUT)).isEqualTo(REBUILD);
        VERDICT.check(Duration.between(loggedAt(victim, "recovered node="), loggedAt(victim, "verdict=DIVERGED")));
        cluster.start(victim); // restart the node, as a service manager would
        cluster.awaitReady();
        api.awaitMatching(victim);
        assertThat(api.get(victim, BALANCE).path("value").asString()).isEqualTo("owner-1000");
        assertThat(api.get(victim, "/cluster").at("/quarantined/0/node").asString())
                .isEqualTo(victim);
        assertThat(holdfast(cluster.url(victim), "verify")).contains("All replicas match");
        assertThat(holdfast(cluster.url(victim), "doctor")).contains("WRONG " + victim + " was rebuilt");

        theLastNodeBecomesANewCluster(victim);
    }

    private void theLastNodeBecomesANewCluster(String survivor) throws IOException {
        cluster.names().forEach(cluster::kill);
        var archive = work.resolve("rescued.tar");
        var url = cluster.url(survivor);

        assertThat(saveFromDisk(survivor, archive)).contains("Saved");

        assertThat(holdfast(url, "backup", "verify", archive.toString())).contains("is whole");
        var plan = ClusterPlan.of("rescued", 1).with("holdfast.data-groups", 1).with("holdfast.restore", archive);
        try (var rescued = new RetryingClient(artifacts.of(ProcessCluster.open(plan)))) {
            assertThat(rescued.get("n1", BALANCE).path("value").asString()).isEqualTo("owner-1000");
            assertThat(rescued.post("n1", "/queues/payments/receive", Map.of("max", 10))
                            .path("messages"))
                    .hasSize(6);
        }
    }

    private String saveFromDisk(String node, Path archive) throws IOException {
        return holdfast(
                cluster.url(node),
                "backup",
                "save",
                "--from-disk",
                cluster.dataDirectory(node).toString(),
                archive.toString());
    }

    private static String holdfast(URI url, String... arguments) throws IOException {
        var command = CommandLineProgram.process(arguments);
        command.environment().put("HOLDFAST_URL", url.toString());
        command.environment().put("HOLDFAST_JAR", PackagedJar.prepared().path().toString());
        return new String(command.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /** Alice's grant is on two disks: one is rolled back while the other is unreachable. */
    @Test
    void rolledBackDiskThatAlreadyVotedIsDetectedAndReportedAsAConflict() throws Exception {
        var knowing = cluster.awaitLeader();
        // Isolating the data group's leader would start terms that the rollback forgets, and fork that group too.
        var dataLeader = dataGroupLeader();
        var others = cluster.namesWithout(knowing);
        var roles = others.getLast().equals(dataLeader) ? others.reversed() : others;
        var rolledBack = roles.getFirst();
        var behind = roles.getLast();
        cluster.pause(rolledBack);
        FileSystemUtils.copyRecursively(cluster.dataDirectory(rolledBack), work.resolve("older"));
        cluster.resume(rolledBack);
        api.get(rolledBack, "/locks/printer");
        cluster.isolate(behind);
        api.post(knowing, "/locks/printer/acquire", Map.of("owner", "alice", "ttl", "30m"));
        api.get(knowing, "/locks/printer");
        Thread.sleep(1_000); // time for the other node to record the acknowledged index
        cluster.isolate(knowing);
        cluster.kill(rolledBack);
        // The copy must pass as intact, like one from the second in which the other node was isolated.
        Files.copy(
                cluster.dataDirectory(rolledBack).resolve("activity-counters"),
                work.resolve("older/activity-counters"),
                StandardCopyOption.REPLACE_EXISTING);
        cluster.wipe(rolledBack);
        FileSystemUtils.copyRecursively(work.resolve("older"), cluster.dataDirectory(rolledBack));
        cluster.links().silenceConnections(); // otherwise the cut links would deliver their buffered data
        cluster.heal(rolledBack, behind);
        cluster.heal(behind, rolledBack);
        cluster.start(rolledBack);
        for (int i = 0; i < 10; i++) {
            api.post(behind, "/locks/printer-" + i + "/acquire", Map.of("owner", "bob", "ttl", "30m"));
        }
        api.post(behind, "/locks/printer/acquire", Map.of("owner", "bob", "ttl", "30m"));

        cluster.healAll();

        assertThat(cluster.awaitExit(rolledBack, TIMEOUT)).isEqualTo(OUTDATED);
        assertThat(cluster.logs(rolledBack)).contains("this disk is outdated");
        cluster.start(rolledBack);
        awaitLog(knowing, "This replica is out of service");
        assertThat(cluster.awaitExit(knowing, TIMEOUT)).isEqualTo(REBUILD);
        cluster.start(knowing);
        cluster.awaitReady();
        assertThat(cluster.names())
                .allSatisfy(node ->
                        assertThat(api.get(node, "/locks/printer").toString()).contains("bob"));
        assertThat(api.get(knowing, "/cluster").at("/quarantined/0/cause").asString())
                .isIn("CONFLICTING", "DIVERGED");
    }
}

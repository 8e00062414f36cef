package io.holdfast.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.embedded.EmbeddedNode;
import io.holdfast.fixture.Lane;
import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.Tool;
import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** Runs {@code ./holdfast demo}, which checks the responses itself, and verifies that it always cleans up. */
@DisabledOnOs(OS.WINDOWS)
@Tag(Lane.DEMO)
class DemoIT {

    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final String OWN_CLUSTER = "nodes=5\n";

    @TempDir
    private Path home;

    private Path temporary;
    private Launcher launcher;

    @BeforeEach
    void copy() throws IOException {
        launcher = new Launcher(home);
        launcher.embedNodes();
        FileSystemUtils.copyRecursively(Path.of("tools/demo"), home.resolve("tools/demo"));
        temporary = Files.createDirectory(home.resolve("temporary files"));
        launcher.set("TMPDIR", temporary.toString());
        Files.writeString(Files.createDirectory(home.resolve(".holdfast")).resolve("cluster"), OWN_CLUSTER);
    }

    @AfterEach
    void nothingRemainsAndTheUsersClusterIsUnchanged() {
        Eventually.until(
                () -> ProcessHandle.allProcesses()
                        .noneMatch(process ->
                                process.info().commandLine().orElse("").contains(temporary.toString())),
                "a node of the demo is still running");
        // Unlike a process, a killed embedded node can write to its data directory while the demo deletes it.
        for (var tour : temporary.toFile().listFiles()) {
            assertThat(EmbeddedNode.isEnabled()).as("%s remains", tour).isTrue();
            assertThat(tour.list()).containsOnly(".holdfast");
            assertThat(tour.toPath().resolve(".holdfast/n1/node.log")).doesNotExist();
        }
        assertThat(home.resolve(".holdfast").toFile().list()).containsExactly("cluster");
        assertThat(home.resolve(".holdfast/cluster")).hasContent(OWN_CLUSTER);
    }

    @Test
    void tourPassesRegardlessOfTheUsersSettingsAndPorts() throws IOException {
        Files.writeString(home.resolve(".env"), "HOLDFAST_SECURITY_AUTHENTICATION=required\n");
        try (var taken = new ServerSocket(launcher.httpPort(1), 50, InetAddress.getLoopbackAddress())) {
            // The demo looks for ports from 100 above this base.
            launcher.set("HOLDFAST_HTTP_BASE", String.valueOf(taken.getLocalPort() - 101));

            var tour = launcher.run(LIMIT, "demo", "--no-pause");

            assertThat(tour.exitCode()).as(tour.output()).isZero();
            assertThat(tour.output())
                    .containsSubsequence(
                            "ok: all nodes name the same leader",
                            "ok: two readers hold the lock",
                            "ok: the deadlock is resolved",
                            "was redelivered",
                            new Tool("redis-server").isInstalled() ? "ok: Modified" : "install redis-server",
                            "ok: Exclusive",
                            "ok: Shared",
                            "ok: Invalid",
                            "ok: replicas have moved to n4",
                            "$ holdfast -o table doctor",
                            "[node-down]",
                            "ok: doctor reports that",
                            "ok: nothing was lost")
                    .containsPattern(
                            "Election time +\\d.*\\s+Lock latency +\\d.*\\s+Throughput +\\d.*\\s+Cache hit rate +\\d");
        }
    }

    @Test
    void signalDuringStartupStopsTheNodes() {
        var interrupted = launcher.shell(LIMIT, """
                ./holdfast demo --no-pause &
                until [ -e "$TMPDIR"/*/.holdfast/n2/node.log ]; do kill -0 $! || exit; sleep 0.05; done
                kill -TERM $!
                wait $!
                """);

        assertThat(interrupted.exitCode()).as(interrupted.output()).isEqualTo(130);
    }

    @Test
    void failureShowsTheLogsAndStopsTheNodes() {
        launcher.set("HOLDFAST_UP_SECONDS", "0");

        var failed = launcher.run(LIMIT, "demo", "--no-pause");

        assertThat(failed.exitCode()).as(failed.output()).isEqualTo(1);
        assertThat(failed.output()).contains("Not ready", "The last log lines of n1");
    }

    @Test
    void invalidUseStartsNothing() {
        assertThat(launcher.run(LIMIT, "demo", "--fast").output()).contains("--no-pause, not '--fast'");
        assertThat(launcher.run(LIMIT, "demo").output()).contains("not a terminal: add --no-pause");
    }
}

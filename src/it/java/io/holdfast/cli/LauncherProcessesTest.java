package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.Launcher.Outcome;
import io.holdfast.fixture.RecordingServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the launcher's process management, with {@link StubNode} in place of the server. */
@DisabledOnOs(OS.WINDOWS)
@Isolated("the launcher's ports are not reserved")
class LauncherProcessesTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    private Path home;

    private Launcher launcher;

    @BeforeEach
    void stub() throws IOException {
        launcher = new Launcher(home);
        launcher.takeJar(Files.writeString(home.resolve("stub.jar"), "no jar"));
        launcher.set("JAVA_HOME", StubNode.javaHome(home.resolve("java")).toString());
    }

    @AfterEach
    void down() {
        launcher.run(TIMEOUT, "down");
    }

    @Test
    void concurrentCommandsDoNotInterfere() {
        var up = launcher.shell(TIMEOUT, "./holdfast up & first=$!; ./holdfast up && wait $first");
        assertThat(up).satisfies(LauncherProcessesTest::succeeded);
        assertThat(up.output()).contains("Holdfast is up.", "It is already up.");
        assertThat(launcher.run(TIMEOUT, "status").output()).contains("n1 leads; 3 of 3 nodes up");

        launcher.run(TIMEOUT, "down");
        assertThat(
                        launcher.shell(
                                TIMEOUT,
                                "./holdfast start n1 & a=$!; ./holdfast start n2 & b=$!; ./holdfast start n3 && wait $a && wait $b"))
                .satisfies(LauncherProcessesTest::succeeded);
        assertThat(launcher.run(TIMEOUT, "status").output()).contains("3 of 3 nodes up");
    }

    @Test
    void nodesThatAreStillStoppingAreStartedAgain() {
        launcher.set("STUB_NODE", "slow");
        assertThat(launcher.run(TIMEOUT, "up")).satisfies(LauncherProcessesTest::succeeded);

        launcher.shell(TIMEOUT, "timeout 1 ./holdfast down");

        assertThat(launcher.run(TIMEOUT, "up")).satisfies(LauncherProcessesTest::succeeded);
        assertThat(launcher.run(TIMEOUT, "status").output()).contains("3 of 3 nodes up");
    }

    @Test
    void statusDoesNotCountANodeThatDoesNotAnswer() {
        succeeded(launcher.run(TIMEOUT, "up"));

        var status = launcher.shell(
                TIMEOUT, "pid=$(cat .holdfast/n3/pid); kill -STOP $pid; ./holdfast status; kill -CONT $pid");

        assertThat(status.output())
                .containsPattern("n3 +no answer")
                .contains("2 of 3 nodes up: after one more failure the cluster has no majority");
    }

    @Test
    void killedCommandDoesNotBlockLaterCommands() throws IOException {
        Files.createDirectories(home.resolve(".holdfast"));
        Files.createSymbolicLink(home.resolve(".holdfast/busy"), Path.of("999999999"));

        assertThat(launcher.run(TIMEOUT, "up", "--nodes", "1")).satisfies(LauncherProcessesTest::succeeded);
        assertThat(home.resolve(".holdfast/busy")).doesNotExist();
    }

    /** Linux shows no command line for a process during an exec, which both {@code nice} and {@code java} perform. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void processCountsAsRunningDuringExec() throws IOException {
        var node = Files.createDirectories(home.toRealPath().resolve(".holdfast/n1"));
        Files.writeString(home.resolve(".holdfast/cluster"), "nodes=1\n");
        var script = Files.writeString(home.resolve("again"), "exec sh \"$0\" \"$@\"\n");
        var process = new ProcessBuilder("nice", "sh", script.toString(), "-Dholdfast.launched-as=" + node).start();
        try {
            Files.writeString(node.resolve("pid"), process.pid() + "\n");

            var attempts = launcher.shell(TIMEOUT, "for _ in $(seq 60); do ./holdfast clean && break; done");

            assertThat(attempts.output().lines()).hasSize(60).allMatch(line -> line.contains("nodes are running"));
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void nodeIsAddedAndRemoved() throws IOException {
        succeeded(launcher.run(TIMEOUT, "up", "--nodes", "1"));
        assertThat(launcher.run(TIMEOUT, "node", "add").output()).contains("Started n2; it has caught up.");
        assertThat(launcher.run(TIMEOUT, "status").output()).contains("2 of 2 nodes up");

        try (var cluster = new RecordingServer()) {
            launcher.set("HOLDFAST_URL", cluster.url());
            cluster.answers(202, "{}")
                    .answers(
                            200,
                            "{\"nodes\":[{\"node\":\"n1\",\"standing\":\"VOTER\"},{\"node\":\"n2\",\"standing\":\"LEAVING\"}]}")
                    .answers(
                            200,
                            "{\"nodes\":[{\"node\":\"n1\",\"standing\":\"VOTER\"},{\"node\":\"n2\",\"standing\":\"REMOVED\"}]}");

            assertThat(launcher.run(TIMEOUT, "node", "remove", "--force", "n2").output())
                    .endsWith("n2 is out, stopped, and its data is deleted.\n");
            assertThat(cluster.requests())
                    .extracting(RecordingServer.Request::line)
                    .containsExactly(
                            "DELETE /api/v1/cluster/nodes/n2?force=true", "GET /api/v1/cluster", "GET /api/v1/cluster");
        }
        assertThat(launcher.run(TIMEOUT, "status").output())
                .contains("n1 is alone")
                .doesNotContain("n2 ");
    }

    /** The default is one data group, because all nodes share the processors of one machine. */
    @Test
    void dataGroupCountDefaultsToOneAndIsFixedAtCreation() throws IOException {
        succeeded(launcher.run(TIMEOUT, "up", "--nodes", "1"));
        assertThat(dataGroups()).isEqualTo("1");
        leaveData();

        succeeded(launcher.run(TIMEOUT, "down"));
        launcher.set("HOLDFAST_DATA_GROUPS", "5");
        succeeded(launcher.run(TIMEOUT, "up"));
        assertThat(dataGroups()).isEqualTo("1");

        succeeded(launcher.run(TIMEOUT, "down"));
        succeeded(launcher.run(TIMEOUT, "clean"));
        succeeded(launcher.run(TIMEOUT, "up", "--nodes", "1"));
        assertThat(dataGroups()).isEqualTo("5");
    }

    /** Earlier launchers did not record the group count, so their clusters use the server's default. */
    @Test
    void aClusterOfAnEarlierVersionKeepsItsDataGroups() throws IOException {
        Files.createDirectories(home.resolve(".holdfast"));
        Files.writeString(home.resolve(".holdfast/cluster"), "nodes=1\njoined=\nremoved=\n");
        leaveData();

        succeeded(launcher.run(TIMEOUT, "up"));

        assertThat(dataGroups()).isEqualTo("null");
    }

    private void leaveData() throws IOException {
        Files.writeString(
                Files.createDirectories(home.resolve(".holdfast/n1/data")).resolve("identity.json"), "{}");
    }

    /** The number of data groups passed to n1 at its last start. */
    private String dataGroups() throws IOException {
        try (var lines = Files.lines(home.resolve(".holdfast/n1/node.log"))) {
            return lines.filter(line -> line.startsWith("data groups: "))
                    .reduce((_, last) -> last)
                    .orElseThrow()
                    .substring("data groups: ".length());
        }
    }

    /** The port was free at launch, and the node detects the conflict only at the end of its startup. */
    @Test
    void foreignClusterOnTheSamePortIsNotMistakenForTheNode() {
        launcher.set("STUB_NODE", "another");

        var up = launcher.run(TIMEOUT, "up", "--nodes", "1");

        assertThat(up.exitCode()).isEqualTo(1);
        assertThat(up.output())
                .contains("the port is taken", "n1 did not come up")
                .doesNotContain("Holdfast is up");
    }

    private static void succeeded(Outcome outcome) {
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
    }
}

package io.holdfast.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.Main;
import io.holdfast.cli.RecordingServer.Request;
import io.holdfast.cli.backup.Archives;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests how the launcher starts, recognizes and stops the processes of nodes. */
@DisabledOnOs(OS.WINDOWS)
class NodeProcessesTest extends CheckoutTest {

    @BeforeEach
    void stub() throws IOException {
        useStubNodes();
    }

    @Test
    void concurrentCommandsDoNotInterfere() throws Exception {
        assertThat(concurrently("up", "up")).contains("Holdfast is up.", "It is already up.");
        assertThat(succeeded("status")).contains("n1 leads; 3 of 3 nodes up");

        succeeded("down");
        concurrently("start n1", "start n2", "start n3");
        assertThat(succeeded("status")).contains("3 of 3 nodes up");
    }

    @Test
    void killedCommandDoesNotBlockLaterCommands() throws Exception {
        Files.delete(home.resolve("target/holdfast.jar"));
        write("java/bin/javac", "");
        write("mvnw", "touch building; while [ -e building ]; do sleep 0.1; done");
        var holder = launch("up");
        await(() -> Files.exists(home.resolve("building")));
        var waiter = Thread.ofPlatform().start(() -> run("clean"));
        await(() -> printed.toString(UTF_8).contains("Waiting for another ./holdfast (process " + holder.pid() + ")"));

        holder.destroyForcibly();
        Files.delete(home.resolve("building"));
        waiter.join();

        assertThat(home.resolve(".holdfast")).doesNotExist();
    }

    @Test
    void nodeThatIsStillStoppingIsStartedAgain() throws Exception {
        environment.put("STUB_NODE", "stuck");
        succeeded("up --nodes 1");
        var down = Thread.ofPlatform().start(() -> run("down"));
        await(() -> printed.toString(UTF_8).contains("Stopping n1"));
        down.interrupt();
        down.join();
        environment.put("HOLDFAST_DOWN_SECONDS", "1");

        assertThat(succeeded("up"))
                .containsSubsequence(
                        "waiting for n1, which is still stopping",
                        "n1 has not stopped within 1 s: killing it",
                        "Started n1",
                        "n1 is alone");
    }

    @Test
    void statusShowsHowEachNodeEndedAndDoesNotCountASilentOne() throws Exception {
        succeeded("up");

        signal("STOP", "n3");
        var status = run("status");
        signal("CONT", "n3");
        assertThat(status.output())
                .containsPattern("n1 +leader +1 +7 +0 +" + pid("n1") + " +http://127.0.0.1:[0-9]+ +coordination\n")
                .containsPattern("n3 +no answer")
                .contains("2 of 3 nodes up: after one more failure the cluster has no majority");

        assertThat(succeeded("kill n2")).startsWith("Killed n2 (process " + pid("n2") + ").");
        assertThat(failed("kill n2")).contains("n2 is not running (killed)");
        assertThat(succeeded("stop 3")).startsWith("Stopped n3.");
        assertThat(failed("status")).containsPattern("n3 +stopped").contains("1 of 3 nodes up: no majority");
    }

    /** Ctrl-C reaches the whole process group of a command. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void nodeIsNotInTheProcessGroupOfTheCommand() throws IOException {
        succeeded("up --nodes 1");

        assertThat(processGroup(pid("n1"))).isNotEqualTo(processGroup("self"));
    }

    private static String processGroup(String pid) throws IOException {
        return Files.readString(Path.of("/proc", pid, "stat"))
                .split("\\) ", 2)[1]
                .split(" ", 4)[2];
    }

    /** Linux shows no command line for a process during an exec, which both {@code nice} and {@code java} perform. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void processCountsAsRunningDuringExec() throws IOException {
        var script = write("again", "exec sh \"$0\" \"$@\"\n");
        var process = adopt("nice", "sh", script.toString(), PosixProcesses.MARKER + home.resolve(".holdfast/n1"));
        try {
            for (int attempt = 0; attempt < 200; attempt++) {
                assertThat(failed("clean")).contains("nodes are running");
            }
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void processThatHasReusedTheIdOfANodeIsNeverSignalled() throws IOException {
        var otherNode = write("other/.holdfast/n1/pid", "").getParent();
        for (var argument : List.of("no marker", PosixProcesses.MARKER + otherNode)) {
            var process = adopt("sh", "-c", "read line", argument);

            assertThat(failed("kill n1")).contains("n1 is not running (down)");
            assertThat(succeeded("down")).contains("Nothing is running");

            assertThat(process.isAlive()).isTrue();
            process.destroy();
        }
    }

    @Test
    void nodeIsRecognizedThroughAnotherPathOfTheCheckout() throws IOException {
        succeeded("up --nodes 1");

        installation = new Checkout(Files.createSymbolicLink(home.resolve("a link"), home));

        assertThat(failed("clean")).contains("nodes are running");
    }

    @Test
    void nodeIsAddedAndRemoved() throws IOException {
        succeeded("up --nodes 1");
        assertThat(succeeded("node add")).contains("Restarting n1", "Started n2; it has caught up.");
        assertThat(logged("n2", "arguments")).endsWith("--holdfast.cluster.join=127.0.0.1:" + (httpBase + 6));
        assertThat(logged("n1", "arguments")).endsWith("--holdfast.cluster.join=127.0.0.1:" + (httpBase + 7));
        assertThat(succeeded("status")).contains("2 of 2 nodes up");

        var members = "{\"nodes\":[{\"node\":\"n1\",\"standing\":\"VOTER\"},{\"node\":\"n2\",\"standing\":\"%s\"}]}";
        node.answers(202, "{}").answers(200, members.formatted("LEAVING")).answers(200, members.formatted("REMOVED"));
        environment.put("HOLDFAST_URL", node.url());

        assertThat(succeeded("node remove --force n2")).endsWith("n2 is out, stopped, and its data is deleted.\n");
        assertThat(node.requests())
                .extracting(Request::line)
                .containsExactly(
                        "DELETE /api/v1/cluster/nodes/n2?force=true", "GET /api/v1/cluster", "GET /api/v1/cluster");
        assertThat(succeeded("status")).contains("n1 is alone").doesNotContain("n2 ");
    }

    /** The default is one data group, because all nodes share the processors of one machine. */
    @Test
    void dataGroupCountDefaultsToOneAndIsFixedAtCreation() throws IOException {
        succeeded("up --nodes 1");
        assertThat(logged("n1", "data groups")).isEqualTo("1");
        write(".holdfast/n1/data/identity.json", "{}");

        succeeded("down");
        environment.put("HOLDFAST_DATA_GROUPS", "5");
        succeeded("up");
        assertThat(logged("n1", "data groups")).isEqualTo("1");

        succeeded("down");
        succeeded("clean");
        succeeded("up --nodes 1");
        assertThat(logged("n1", "data groups")).isEqualTo("5");
    }

    /** Earlier launchers did not record the group count, so their clusters use the server's default. */
    @Test
    void clusterOfAnEarlierVersionKeepsItsDataGroups() throws IOException {
        write(".holdfast/cluster", "nodes=1\njoined=\nremoved=\n");
        write(".holdfast/n1/data/identity.json", "{}");

        succeeded("up");

        assertThat(logged("n1", "data groups")).isEqualTo("null");
    }

    @Test
    void clusterRemembersAuthenticationAndKeepsItsKeyPrivate() throws IOException {
        environment.put("HOLDFAST_SECURITY_AUTHENTICATION", "required");
        succeeded("up --nodes 1");
        succeeded("down");
        environment.remove("HOLDFAST_SECURITY_AUTHENTICATION");

        succeeded("start n1");

        var key = Path.of(logged("n1", "admin key"));
        assertThat(key).isEqualTo(home.resolve(".holdfast/admin-key")).content().startsWith("hf_");
        assertThat(Files.getPosixFilePermissions(key)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void restoreCreatesAClusterWithTheGroupsOfTheBackup() throws IOException {
        var backup = write("backup.tar", Archives.whole());

        assertThat(succeeded("backup restore backup.tar --nodes 1")).contains("is whole", "Holdfast is up.");

        assertThat(logged("n1", "backup")).isEqualTo(backup.toString());
        assertThat(logged("n1", "data groups")).isEqualTo("3");
        assertThat(failed("backup restore backup.tar")).contains("a local cluster exists");
    }

    /** The port was free at launch, and the node detects the conflict only at the end of its startup. */
    @Test
    void foreignClusterOnTheSamePortIsNotMistakenForTheNode() {
        environment.put("STUB_NODE", "another");

        assertThat(failed("up --nodes 1"))
                .contains("the port is taken", "n1 did not come up")
                .doesNotContain("Holdfast is up");
    }

    /** Starts a process, and records it as that of the only node. */
    private Process adopt(String... command) throws IOException {
        write(".holdfast/cluster", "nodes=1\n");
        var process = new ProcessBuilder(command).start();
        write(".holdfast/n1/pid", process.pid() + "\n");
        return process;
    }

    private String pid(String name) throws IOException {
        return Files.readString(home.resolve(".holdfast/" + name + "/pid")).strip();
    }

    private void signal(String signal, String name) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + signal + " " + pid(name))
                        .start()
                        .waitFor())
                .isZero();
    }

    private static void await(Stopwatch.Condition condition) throws IOException, InterruptedException {
        assertThat(Stopwatch.await(Duration.ofMinutes(1), condition)).isTrue();
    }

    /** Returns the output of commands that must succeed. */
    private String concurrently(String... lines) throws IOException, InterruptedException {
        var processes = new ArrayList<Process>();
        for (var line : lines) {
            processes.add(launch(line));
        }
        var output = new StringBuilder();
        for (var process : processes) {
            output.append(new String(process.getInputStream().readAllBytes(), UTF_8));
            assertThat(process.waitFor()).as(output.toString()).isZero();
        }
        return output.toString();
    }

    /** Runs a command in another JVM, because a file lock belongs to a whole process. */
    private Process launch(String line) throws IOException {
        var command = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dholdfast.checkout=" + home,
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        command.addAll(words(line));
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(environment);
        return builder.start();
    }
}

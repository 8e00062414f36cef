package io.holdfast.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.RecordingServer.Request;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the launcher's messages, argument checks and requests without a node process. */
class LocalCommandsTest extends CheckoutTest {

    @Test
    void helpListsTheCommands() {
        var help = succeeded("help");

        assertThat(help).contains("./holdfast up", "./holdfast wipe", "./holdfast bench", "HOLDFAST_JAVA_OPTS");
        assertThat(succeeded("")).isEqualTo(help);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "up", "demo", "status", "logs", "node", "down", "clean", "kill", "stop", "start", "wipe", "backup"
            })
    void helpDoesNotRunTheCommand(String command) {
        assertThat(succeeded(command + " --help").lines().findFirst().orElseThrow())
                .contains("holdfast " + command);
        assertThat(home.resolve(".holdfast")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            explode                 | unknown command
            up --nodes 4            | --nodes must be 1, 3 or 5
            status n1               | unexpected argument
            kill                    | specify NODE
            node grow               | add, list, remove
            node                    | add, list, remove
            --url http://a down     | does not accept --url
            node remove n1 -o json  | does not accept --output
            --context a demo        | does not accept --context
            """)
    void invalidArgumentsAreUsageErrors(String command, String message) {
        var refused = run(command);

        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.output()).contains(message);
    }

    @Test
    void commandsWithoutAClusterSuggestUp() {
        for (var command : new String[] {"status", "node add", "logs", "start n1", "wipe n1"}) {
            assertThat(failed(command)).contains("./holdfast up");
        }
        assertThat(succeeded("down")).contains("Nothing is running");
        assertThat(succeeded("clean")).contains("nothing to delete");
    }

    @Test
    void joinedNodesAreListedAndRemovedOnesAreNot() throws IOException {
        write(".holdfast/cluster", "nodes=3\njoined=n4 n5\nremoved=n2 n4\n");

        assertThat(failed("status")).contains("n1", "n3", "n5", "0 of 3 nodes up");
        assertThat(run("start n4").output()).contains("the nodes are: n1 n3 n5");
    }

    @ParameterizedTest
    @CsvSource({
        "SERVER_SERVLET_CONTEXT_PATH, /hf, unset SERVER_SERVLET_CONTEXT_PATH",
        "MANAGEMENT_ENDPOINTS_WEB_BASEPATH, /, unset MANAGEMENT_ENDPOINTS_WEB_BASEPATH",
        "MANAGEMENT_SERVER_PORT, 9, unset MANAGEMENT_SERVER_PORT",
        "SERVER_SERVLET_CONTEXTPATH, /, must be built",
        "MANAGEMENT_ENDPOINTS_WEB_BASE_PATH, /actuator, must be built"
    })
    void movedEndpointsAreRefusedBeforeTheBuild(String variable, String value, String message) {
        environment.put(variable, value);

        assertThat(failed("up")).contains(message);
    }

    @Test
    void portInUseIsReported() throws IOException {
        try (var socket = new ServerSocket(httpBase + 2, 1, InetAddress.getLoopbackAddress())) {
            assertThat(failed("up")).contains("port " + socket.getLocalPort() + " is in use", "HOLDFAST_HTTP_BASE=");
        }
    }

    @Test
    void wipeKeepsTheDataOfAMajority() throws IOException {
        write(".holdfast/cluster", "nodes=3\n");
        var first = write(".holdfast/n1/data/identity.json", "{}");
        var second = write(".holdfast/n2/data/identity.json", "{}");
        write(".holdfast/n3/data/identity.json", "{}");

        assertThat(succeeded("wipe n1")).startsWith("Deleted the data of n1.");
        assertThat(succeeded("wipe 1")).isEqualTo("n1 has no data.\n");
        assertThat(failed("wipe n2")).contains("that would leave data on 1 of 3 nodes");
        assertThat(first).doesNotExist();
        assertThat(second).exists();
    }

    @Test
    void logsShowsTheLastLinesOfOneNodeOrOfAll() throws IOException {
        write(".holdfast/cluster", "nodes=3\nremoved=n3\n");
        write(".holdfast/n1/node.log", lines(1, 300));
        assertThat(failed("logs")).contains("there is no log yet: .holdfast/n2/node.log");
        write(".holdfast/n2/node.log", "\nunfinished");

        assertThat(succeeded("logs n1")).isEqualTo(lines(101, 300));
        assertThat(succeeded("logs"))
                .isEqualTo("==> .holdfast/n1/node.log <==\n" + lines(281, 300)
                        + "==> .holdfast/n2/node.log <==\n\nunfinished");
    }

    @Test
    void logsFollowsNewLines() throws Exception {
        write(".holdfast/cluster", "nodes=1\n");
        var log = write(".holdfast/n1/node.log", "old\n");
        var following = Thread.ofPlatform().start(() -> run("logs -f"));

        assertThat(Stopwatch.await(Duration.ofMinutes(1), () -> printed.size() > 0))
                .isTrue();
        Files.writeString(log, "new\n", StandardOpenOption.APPEND);
        Stopwatch.await(Duration.ofMinutes(1), () -> printed.size() > "old\n".length());

        assertThat(printed.toString(UTF_8)).isEqualTo("old\nnew\n");
        following.interrupt();
        following.join();
    }

    private static String lines(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(i -> i + "\n").collect(Collectors.joining());
    }

    @ParameterizedTest
    @CsvSource({"locks, /api/v1/locks", "status, /api/v1/cluster"})
    void withoutALocalClusterCommandsReachThePublishedNodes(String command, String path) {
        environment.put("HOLDFAST_PORT_2", Integer.toString(port()));

        run(command);

        assertThat(node.requests()).first().asString().contains(path);
    }

    @Test
    void withoutALocalClusterStatusUsesTheGivenNodes() {
        environment.put("HOLDFAST_URL", node.url());

        run("status");

        assertThat(node.requests()).extracting(Request::line).containsExactly("GET /api/v1/cluster");
    }

    @Test
    void adminKeyIsSentOnlyToTheLocalCluster() throws IOException {
        formCluster();
        write(".holdfast/admin-key", "local-key\n");

        run("locks");
        run("status --url " + node.url());
        environment.put("HOLDFAST_KEY", "own-key");
        run("locks");

        assertThat(node.requests())
                .extracting(request -> request.header("Authorization"))
                .containsExactly("Bearer local-key", "", "Bearer own-key");
    }

    @Test
    void nodeListShowsTheClusterMembership() throws IOException {
        formCluster();
        node.answers(503, "{\"detail\":\"no leader\"}").answers(200, """
                {"node":"n1","nodes":[
                 {"node":"n1","peer":"n1","role":"LEADER","standing":"VOTER","state":"ALIVE"},
                 {"node":"n2","peer":"n2.3f9a","role":"FOLLOWER","standing":"JOINING","state":"SUSPECT"}],
                 "groups":[{"group":"data-0","nodes":["n1"]}]}""");

        assertThat(succeeded("node list"))
                .isEqualTo("n1  voter  leader  alive  n1\nn2  joining  follower  suspect  n2.3f9a\n");
    }

    @Test
    void noLeaderResponseIsRetriedAndFinallyReported() throws IOException {
        formCluster();
        for (int i = 0; i < 1_000; i++) {
            node.answers(503, "{\"detail\":\"no leader\"}");
        }

        assertThat(run("node list").output()).isEqualTo("holdfast: no leader\n");
        assertThat(node.requests()).hasSizeGreaterThan(1);
    }

    /** Creates a cluster whose n1 is the recording server. */
    private void formCluster() throws IOException {
        write(".holdfast/cluster", "nodes=1\nhttp-base=" + (port() - 1) + "\n");
    }

    private int port() {
        return URI.create(node.url()).getPort();
    }
}

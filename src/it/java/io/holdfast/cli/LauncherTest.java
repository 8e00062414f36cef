package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Launcher;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the launcher's messages and argument checks without a running node. */
@DisabledOnOs(OS.WINDOWS)
@Isolated("the launcher's ports are not reserved")
class LauncherTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    private Path home;

    private Launcher launcher;

    @BeforeEach
    void copy() throws IOException {
        launcher = new Launcher(home);
    }

    @Test
    void helpListsTheCommands() {
        var help = launcher.run(TIMEOUT, "help");

        assertThat(help.exitCode()).isZero();
        assertThat(help.output()).contains("./holdfast up", "./holdfast wipe NODE", "HOLDFAST_JAVA_OPTS");
        assertThat(launcher.run(TIMEOUT)).isEqualTo(help);
    }

    @Test
    void launcherRestartsItselfWithBash() {
        assertThat(launcher.shell(TIMEOUT, "sh holdfast help")).isEqualTo(launcher.run(TIMEOUT, "help"));
    }

    @Test
    void unknownCommandsAndOptionsAreUsageErrors() {
        assertThat(launcher.run(TIMEOUT, "explode").exitCode()).isEqualTo(2);
        assertThat(launcher.run(TIMEOUT, "up", "--nodes", "4").output()).contains("--nodes must be 1, 3 or 5");
        assertThat(launcher.run(TIMEOUT, "status", "n1").exitCode()).isEqualTo(2);
        assertThat(launcher.run(TIMEOUT, "kill").exitCode()).isEqualTo(2);
    }

    @Test
    void commandsWithoutAClusterSuggestUp() {
        var status = launcher.run(TIMEOUT, "status");

        assertThat(status.exitCode()).isEqualTo(1);
        assertThat(status.output()).contains("./holdfast up");
        assertThat(launcher.run(TIMEOUT, "down").output()).contains("Nothing is running");
        assertThat(launcher.run(TIMEOUT, "clean").output()).contains("nothing to delete");
    }

    @Test
    void addingOrRemovingNodesRequiresACluster() {
        assertThat(launcher.run(TIMEOUT, "node", "grow").exitCode()).isEqualTo(2);
        assertThat(launcher.run(TIMEOUT, "node").output()).contains("add, remove or list");
        assertThat(launcher.run(TIMEOUT, "node", "add").output()).contains("./holdfast up");
    }

    /** A joined node is given the addresses of the others; a removed node is no longer listed. */
    @Test
    void launcherTracksJoinedAndRemovedNodes() throws IOException {
        Files.createDirectories(home.resolve(".holdfast"));
        Files.writeString(
                home.resolve(".holdfast/cluster"),
                "nodes=3\nhttp-base=8080\npeer-base=7080\njoined=n4 n5\nremoved=n2 n4\n");

        assertThat(launcher.run(TIMEOUT, "status").output()).contains("n1", "n3", "n5", "0 of 3 nodes up");
        assertThat(launcher.run(TIMEOUT, "start", "n4").output()).contains("the nodes are: n1 n3 n5");
    }

    @Test
    void withoutAJarOrAWayToBuildItNothingStarts() {
        var up = launcher.run(TIMEOUT, "up");

        assertThat(up.exitCode()).isEqualTo(1);
        assertThat(up.output()).contains("must be built (there is none yet)");
    }

    @ParameterizedTest
    @CsvSource({
        "SERVER_SERVLET_CONTEXT_PATH=/hf, unset SERVER_SERVLET_CONTEXT_PATH",
        "MANAGEMENT_ENDPOINTS_WEB_BASEPATH=/, unset MANAGEMENT_ENDPOINTS_WEB_BASEPATH",
        "MANAGEMENT_SERVER_PORT=9, unset MANAGEMENT_SERVER_PORT",
        "SERVER_SERVLET_CONTEXTPATH=/ MANAGEMENT_ENDPOINTS_WEB_BASE_PATH=/actuator, must be built"
    })
    void movedEndpointsAreRefusedBeforeTheBuild(String variables, String message) {
        var up = launcher.shell(TIMEOUT, variables + " ./holdfast up");

        assertThat(up.exitCode()).isEqualTo(1);
        assertThat(up.output()).contains(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ln() { echo 'not supported' >&2; return 1; }; export -f ln | (not supported)
            export OSTYPE=msys                                         | docker compose up -d
            """)
    void upFailsWithoutSymbolicLinks(String preparation, String message) {
        var up = launcher.shell(TIMEOUT, preparation + "; ./holdfast up");

        assertThat(up.exitCode()).isEqualTo(1);
        assertThat(up.output()).contains(message);
    }

    @Test
    void failedBuildReportsTheCause() throws IOException {
        var wrapper = Files.writeString(home.resolve("mvnw"), """
                #!/bin/sh
                echo "cannot find symbol: $JAVA_HOME $*"
                exit 1
                """);
        assertThat(wrapper.toFile().setExecutable(true)).isTrue();

        var up = launcher.run(TIMEOUT, "up");

        assertThat(up.exitCode()).isEqualTo(1);
        assertThat(up.output())
                .contains("cannot find symbol: " + System.getProperty("java.home") + " -q -Pquick package")
                .contains(".holdfast/build.log");
    }

    @Test
    void withoutJavaHomeTheJdkOnThePathIsUsed() throws IOException {
        var wrapper = Files.writeString(home.resolve("mvnw"), "echo \"built with $JAVA_HOME\"; exit 1");
        assertThat(wrapper.toFile().setExecutable(true)).isTrue();

        var up = launcher.shell(TIMEOUT, "PATH=$JAVA_HOME/bin:$PATH; unset JAVA_HOME; ./holdfast up");

        assertThat(up.output()).contains("built with " + System.getProperty("java.home"));
    }

    @ParameterizedTest
    @CsvSource({"21, Java 21", "25, no compiler", "'', no Java"})
    void unsuitableJavaHomeIsReported(String version, String found) throws IOException {
        Files.writeString(home.resolve("mvnw"), "");
        var javaHome = Files.createDirectories(home.resolve("java/bin")).getParent();
        Files.writeString(javaHome.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
        assertThat(Files.writeString(javaHome.resolve("bin/java"), "").toFile().setExecutable(true))
                .isTrue();
        launcher.set("JAVA_HOME", javaHome.toString());

        var up = launcher.run(TIMEOUT, "up");

        assertThat(up.exitCode()).isEqualTo(1);
        assertThat(up.output()).contains("needs a JDK 25, but JAVA_HOME has " + found + " (" + javaHome + ")");
    }

    @Test
    void portInUseIsReported() throws IOException {
        try (var socket = new ServerSocket(launcher.httpPort(2), 1, InetAddress.getLoopbackAddress())) {
            var up = launcher.run(TIMEOUT, "up");

            assertThat(up.exitCode()).isEqualTo(1);
            assertThat(up.output()).contains("port " + socket.getLocalPort() + " is in use", "HOLDFAST_HTTP_BASE=");
        }
    }

    @Test
    void theSettingsFileIsReadButNeverExecuted() throws IOException {
        Files.writeString(home.resolve(".env"), """
                # a comment
                HOLDFAST_JAR="/no/such/$(touch executed).jar"   # a "comment"
                HOLDFAST_UP_SECONDS=soon   # the environment wins
                OTHER=$(touch executed)
                """);

        var up = launcher.run(TIMEOUT, "up");

        assertThat(up.output()).contains("HOLDFAST_JAR=/no/such/$(touch executed).jar: there is no such file");
        assertThat(home.resolve("executed")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HOLDFAST_JAR=/first.jar\nHOLDFAST_JAR=/no/such.jar\n",
                "\ufeffHOLDFAST_JAR=/no/such.jar",
                "HOLDFAST_JAR=\"/no/such.jar\" \r\n",
                "export  HOLDFAST_JAR='/no/such.jar'\t\n"
            })
    void settingsFileIsParsedWithShellSyntax(String text) throws IOException {
        Files.writeString(home.resolve(".env"), text);

        assertThat(launcher.run(TIMEOUT, "up").output()).contains("HOLDFAST_JAR=/no/such.jar: there is no such file");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "HOLDFAST_HTTP_BASE: 8600 | UTF-8 | use NAME=value",
                "holdfast.routing=forward | UTF-8 | in upper case",
                "SPRING_DATA_REDIS_URL = x | UTF-8 | use NAME=value",
                "HOLDFAST_ROUTING=\"forward | UTF-8 | quotation mark",
                "HOLDFAST_HTTP_BASE=8600 | UTF-16 | save it as UTF-8"
            })
    void malformedSettingIsRejected(String line, Charset charset, String remedy) throws IOException {
        Files.writeString(home.resolve(".env"), line, charset);

        var refused = launcher.run(TIMEOUT, "status");

        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.output()).contains(".env", remedy);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "up", "demo", "status", "logs", "node", "down", "clean", "kill", "stop", "start", "wipe", "backup"
            })
    void helpDoesNotRunTheCommand(String command) {
        var shown = launcher.run(TIMEOUT, command, "--help");

        assertThat(shown.exitCode()).isZero();
        assertThat(shown.output().lines().findFirst().orElseThrow()).contains("holdfast " + command);
        assertThat(home.resolve(".holdfast")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ~/x              | /no/home/x
            $HOME/x          | /no/home/x
            "${HOME}x$HOME"  | /no/homex/no/home
            '$HOME/x'        | $HOME/x
            /pa$word         | /pa$word
            """)
    void settingsFileExpandsVariablesOutsideSingleQuotes(String written, String expected) throws IOException {
        launcher.set("HOME", "/no/home");
        Files.writeString(home.resolve(".env"), "HOLDFAST_JAR=" + written);

        assertThat(launcher.run(TIMEOUT, "up").output())
                .contains("HOLDFAST_JAR=" + expected + ": there is no such file");
    }
}

package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.Launcher.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests how the launcher builds the jar and uses its cache. {@link StubNode} replaces the server and the JVM. */
@DisabledOnOs(OS.WINDOWS)
@Isolated("the launcher's ports are not reserved")
class LauncherFilesTest {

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
    void clean() {
        launcher.run(TIMEOUT, "down");
        succeeded("clean");
    }

    @Test
    void nodesGetTheOptionsOfTheJarAndNoCommandWaitsForTheArchive() throws IOException {
        succeeded("up", "--nodes", "1");
        assertThat(cacheOf("n1")).isEqualTo("cache: -XX:DumpLoadedClassList=a b");

        assertThat(succeeded("down")).contains("is being written in the background");
        var pid = Files.readString(home.resolve(".holdfast/archiver/pid")).strip();
        var archiver = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
        succeeded("up");
        succeeded("down");
        assertThat(archiver.isAlive()).isTrue();

        succeeded("clean");
        assertThat(archiver.isAlive()).isFalse();
    }

    @Test
    void failureToUnpackTheJarIsReported() {
        launcher.set("STUB_DISK", "full");

        var up = launcher.run(TIMEOUT, "up", "--nodes", "1");

        assertThat(up.exitCode()).isOne();
        assertThat(up.output()).contains("cannot unpack the server's jar", "No space left on device");
    }

    /** The wrapper is not executable, as after unpacking a ZIP file. */
    @Test
    void buildCreatesNoBillOfMaterials() throws IOException {
        var earlierBill = Files.createDirectories(home.resolve("target/classes/META-INF/sbom"));
        Files.delete(home.resolve("target/holdfast.jar"));
        Files.writeString(home.resolve("mvnw"), "echo $* >target/holdfast.jar");
        assertThat(Files.createFile(home.resolve("java/bin/javac")).toFile().setExecutable(true))
                .isTrue();

        assertThat(succeeded("up", "--nodes", "1")).contains("Built in ");

        assertThat(home.resolve("target/holdfast.jar")).content().contains("-Dcyclonedx.skip=true");
        assertThat(earlierBill).doesNotExist();
    }

    @Test
    void nodeThatDoesNotStopIsKilled() {
        launcher.set("STUB_NODE", "stuck");
        launcher.set("HOLDFAST_DOWN_SECONDS", "1");
        succeeded("up", "--nodes", "1");

        assertThat(succeeded("down")).contains("n1 has not stopped within 1 s: killing it");
    }

    private String cacheOf(String node) throws IOException {
        try (var lines = Files.lines(home.resolve(".holdfast").resolve(node).resolve("node.log"))) {
            return lines.filter(line -> line.startsWith("cache: "))
                    .reduce((_, last) -> last)
                    .orElseThrow();
        }
    }

    private String succeeded(String... command) {
        Outcome outcome = launcher.run(TIMEOUT, command);
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
        return outcome.output();
    }
}

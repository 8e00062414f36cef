package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.Launcher.Outcome;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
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
    private static final String ARCHIVE = ".holdfast/classes.jsa";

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
    void oneNodeWritesTheArchiveAndAllUseItUntilTheJarChanges() throws IOException {
        succeeded("up");
        assertThat(cacheOf("n1")).isEqualTo("cache: -XX:SharedArchiveFile=" + ARCHIVE);
        assertThat(cacheOf("n3")).isEqualTo("cache: none");
        assertThat(launcher.run(TIMEOUT, "down").output()).contains("to write a cache");
        var archive = Files.createFile(home.resolve(ARCHIVE));

        succeeded("up");
        succeeded("down");
        assertThat(cacheOf("n3")).isEqualTo(cacheOf("n1"));

        Files.writeString(home.resolve("target/holdfast.jar"), "no JAR");
        succeeded("up");
        assertThat(archive).doesNotExist();
    }

    @Test
    void copiedLauncherTakesTheClientOfAnOlderJarThatReplacesItsOwn() throws IOException {
        var client = Files.readString(home.resolve("cli/holdfast"));
        Files.delete(home.resolve("cli/holdfast"));
        for (int year : new int[] {2002, 2001}) {
            var jar = home.resolve(year + ".jar");
            try (var content = FileSystems.newFileSystem(jar, Map.of("create", true))) {
                Files.createDirectory(content.getPath("cli"));
                Files.writeString(content.getPath("cli/holdfast"), client + "# " + year);
            }
            Files.setLastModifiedTime(jar, FileTime.from(Instant.parse(year + "-01-01T00:00:00Z")));
            launcher.set("HOLDFAST_JAR", jar.toString());
            launcher.set("JAVA_HOME", System.getProperty("java.home"));

            succeeded("help");

            assertThat(home.resolve(".holdfast/client")).content().endsWith("# " + year);
        }
    }

    @Test
    void archiveThatTheJvmRejectsIsDeleted() throws IOException {
        succeeded("up", "--nodes", "1");
        succeeded("down");
        var archive = Files.writeString(home.resolve(ARCHIVE), "damaged");

        succeeded("up");

        assertThat(archive).doesNotExist();
    }

    @Test
    void archiveOfAFailedStartIsDeleted() throws IOException {
        succeeded("up", "--nodes", "1");
        succeeded("down");
        launcher.set("STUB_NODE", "refused");

        for (var command : List.of("up", "start n1")) {
            var archive = Files.createFile(home.resolve(ARCHIVE));

            assertThat(launcher.run(TIMEOUT, command.split(" ")).output()).contains("configuration refused");
            assertThat(archive).doesNotExist();
        }
    }

    @Test
    void nodeWithAnAotCacheGetsNoArchiveAndAJarWithTheOriginalTime() throws IOException {
        var time = FileTime.fromMillis(1_000_000);
        var jar = Files.setLastModifiedTime(home.resolve("stub.jar"), time);
        launcher.set("HOLDFAST_JAR", jar.toString());
        launcher.set("HOLDFAST_JAVA_OPTS", "-XX:AOTCache=own.aot");

        succeeded("up", "--nodes", "1");

        assertThat(cacheOf("n1")).isEqualTo("cache: none");
        assertThat(Files.getLastModifiedTime(home.resolve(".holdfast/holdfast.jar")))
                .isEqualTo(time);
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

package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.Launcher.Outcome;
import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Tests how the launcher manages the unpacked jar and the AOT cache. {@link StubNode} replaces the server and the JVM.
 */
@DisabledOnOs(OS.WINDOWS)
@Isolated("the launcher's ports are not reserved")
class LauncherFilesTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String RECORDS = "cache: -XX:AOTMode=record";
    private static final String USES_CACHE = "cache: -XX:AOTCache=.holdfast/unpacked/classes-";
    private static final String NO_CACHE = "cache: none";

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
    void damagedFilesOfTheUnpackedJarAreReplaced() throws IOException {
        var unpacked = home.resolve(".holdfast/unpacked/holdfast.jar");
        succeeded("up", "--nodes", "1");
        succeeded("down");

        Files.writeString(unpacked, "no");
        succeeded("up");
        assertThat(unpacked).hasContent("no jar");
        succeeded("down");

        Files.delete(unpacked);
        succeeded("up");
        assertThat(unpacked).hasContent("no jar");
    }

    /** The unpacked files are replaced while the first node is still recording classes for the AOT cache. */
    @Test
    void nodesStopAfterTheFilesWereReplaced() throws IOException {
        succeeded("up");
        succeeded("stop", "n2");
        Files.writeString(home.resolve(".holdfast/unpacked/holdfast.jar"), "no");
        succeeded("start", "n2");

        assertThat(succeeded("down")).contains("All nodes are down");
    }

    @Test
    void interruptedUnpackingIsRepeated() throws IOException {
        var unfinished = Files.createDirectories(home.resolve(".holdfast/unpacked.new"));
        Files.writeString(unfinished.resolve("holdfast.jar"), "no");

        succeeded("up", "--nodes", "1");

        assertThat(home.resolve(".holdfast/unpacked/holdfast.jar")).hasContent("no jar");
        assertThat(unfinished).doesNotExist();
    }

    @Test
    void nodesReuseTheAotCacheOfAnEarlierRun() throws IOException {
        succeeded("up");
        assertThat(cacheOf("n1")).startsWith(RECORDS);
        assertThat(cacheOf("n2")).isEqualTo(NO_CACHE);

        succeeded("down");
        awaitAssembly();
        succeeded("up");
        assertThat(List.of(cacheOf("n1"), cacheOf("n2"), cacheOf("n3")))
                .allMatch(cache -> cache.startsWith(USES_CACHE));

        succeeded("down");
        launcher.set("HOLDFAST_JAVA_OPTS", "-Xmx300m");
        succeeded("up");
        assertThat(cacheOf("n1")).as("with other options").startsWith(RECORDS);
    }

    @Test
    void buildCreatesNeitherAnAotCacheNorABillOfMaterials() throws IOException {
        var earlierBill = Files.createDirectories(home.resolve("target/classes/META-INF/sbom"));
        Files.delete(home.resolve("target/holdfast.jar"));
        for (var tool : List.of("mvnw", "java/bin/javac")) {
            Files.writeString(home.resolve(tool), "#!/bin/sh\necho $* >target/holdfast.jar\n");
            assertThat(home.resolve(tool).toFile().setExecutable(true)).isTrue();
        }

        assertThat(succeeded("up")).contains("Built in ");

        assertThat(home.resolve("target/holdfast.jar")).content().contains("-Dcyclonedx.skip=true");
        assertThat(earlierBill).doesNotExist();
        assertThat(cacheOf("n1")).startsWith(RECORDS);
        assertThat(List.of(cacheOf("n2"), cacheOf("n3"))).containsOnly(NO_CACHE);
        assertThat(home.resolve(".holdfast/aot-cache")).doesNotExist();
    }

    @Test
    void aotRecordingRestartsAfterAKillOrAJarChange() throws IOException {
        succeeded("up", "--nodes", "1");
        succeeded("kill", "n1");
        succeeded("start", "n1");
        assertThat(cacheOf("n1")).startsWith(RECORDS);

        succeeded("down");
        awaitAssembly();
        Files.writeString(home.resolve("target/holdfast.jar"), "another jar");
        succeeded("up");
        assertThat(cacheOf("n1")).startsWith(RECORDS);
    }

    @Test
    void noCommandWaitsForAotCacheAssembly() throws IOException {
        launcher.set("STUB_ASSEMBLY", "slow");
        succeeded("up", "--nodes", "1");

        assertThat(succeeded("down")).contains("is being written in the background");
        succeeded("up");

        assertThat(cacheOf("n1")).isEqualTo(NO_CACHE);
        assertThat(home.resolve(".holdfast/aot-cache/exit")).doesNotExist();
    }

    @Test
    void failedAotCacheAssemblyIsNotRetried() throws IOException {
        launcher.set("STUB_ASSEMBLY", "broken");
        succeeded("up", "--nodes", "1");
        succeeded("down");
        awaitAssembly();

        succeeded("up");

        assertThat(cacheOf("n1")).isEqualTo(NO_CACHE);
    }

    /** On a slow machine, writing the AOT recording may take longer than the launcher's shutdown timeout. */
    @Test
    void nodeKilledDuringAotRecordingRestartsWithoutACache() throws IOException {
        launcher.set("STUB_NODE", "stuck");
        launcher.set("HOLDFAST_DOWN_SECONDS", "1");
        succeeded("up", "--nodes", "1");
        assertThat(succeeded("down")).contains("n1 has not stopped within 1 s: killing it");

        succeeded("up");

        assertThat(cacheOf("n1")).isEqualTo(NO_CACHE);
    }

    private void awaitAssembly() {
        Eventually.until(() -> home.resolve(".holdfast/aot-cache/exit").toFile().length() > 0);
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

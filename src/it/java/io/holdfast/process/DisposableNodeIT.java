package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.holdfast.fixture.Lane;
import io.holdfast.testing.Eventually;
import io.holdfast.web.Http;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code java -jar holdfast.jar disposable}. Only one test waits for a complete start, which is expensive. */
@Tag(Lane.DELIVERY)
class DisposableNodeIT {

    private static final Path JAR =
            Path.of(System.getProperty("holdfast.jar", "target/holdfast.jar")).toAbsolutePath();
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String CACHE = "HOLDFAST_DISPOSABLE_CACHE";

    @TempDir
    private Path work;

    @TempDir
    private Path temporary;

    private final List<ProcessHandle> started = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>(Map.of(
            CACHE,
            System.getenv()
                    .getOrDefault(CACHE, JAR.resolveSibling("disposable-cache").toString())));

    @AfterEach
    void endProcesses() {
        started.forEach(ProcessHandle::destroyForcibly);
    }

    @Test
    void nodeIgnoresItsSurroundingsPrintsOnlyItsUrlAndEndsWithItsParent() throws Exception {
        environment.put("HOLDFAST_NODE_DATA_DIR", work.resolve("real").toString());
        environment.put("HOLDFAST_SECURITY_AUTHENTICATION", "required");
        environment.put("HOLDFAST_URLS", "for a client");
        Files.writeString(work.resolve("application.yaml"), "holdfast.client.nodes: for a client");

        var parent = start("\"$@\" --holdfast.node.id=chosen & wait");
        Eventually.until(TIMEOUT, "the URL", () -> read("out"), text -> text.endsWith("\n") || !parent.isAlive());
        parent.descendants().forEach(started::add);

        assertThat(read("out")).as(read("err")).matches("http://127\\.0\\.0\\.1:\\d+\\n");
        var http = new Http(URI.create(read("out").strip()).getPort());
        assertThat(http.post("/api/v1/sessions", "{}").status()).isEqualTo(201);
        assertThat(read("err")).contains("node=chosen").doesNotContain("cannot be written", "[error]");
        assertThat(work.resolve("real")).doesNotExist();
        parent.destroyForcibly();
        awaitCleanup();
        assertThat(Path.of(environment.get(CACHE), "disposable.jsa")).isNotEmptyFile();
    }

    @Test
    void killedCommandLeavesNothingBehind() throws Exception {
        useEmptyDefaultCache();
        var command = startUntilTheNodeRuns();

        command.destroyForcibly();

        awaitCleanup();
        assertThat(work.resolve("holdfast")).isEmptyDirectory();
    }

    @Test
    void unusableCacheCausesOnlyAWarning() throws Exception {
        environment.put(CACHE, Files.createFile(work.resolve("file")).toString());

        terminate(startUntilTheNodeRuns());

        assertThat(read("err")).contains("set " + CACHE + " to a writable directory");
    }

    @Test
    void neitherADamagedArchiveNorThatOfAFailedStartRemains() throws Exception {
        useEmptyDefaultCache();
        Files.writeString(Files.createDirectory(work.resolve("holdfast")).resolve("disposable.jsa"), "damaged");

        var refused = start("exec \"$@\" --holdfast.misspelled=true");

        assertThat(refused.waitFor(TIMEOUT)).isTrue();
        assertThat(refused.exitValue()).as(read("err")).isEqualTo(78);
        assertThat(work.resolve("holdfast")).isEmptyDirectory();
    }

    private void useEmptyDefaultCache() {
        environment.put(CACHE, "");
        environment.put("XDG_CACHE_HOME", work.toString());
    }

    /** @param script a shell script, whose arguments are the command */
    private Process start(String script) throws IOException {
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var command = new ArrayList<>(List.of("sh", "-c", script, "sh", java, "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-Djava.io.tmpdir=" + temporary, "-jar", JAR.toString(), "disposable"));
        var builder = new ProcessBuilder(command)
                .directory(work.toFile())
                .redirectOutput(work.resolve("out").toFile())
                .redirectError(work.resolve("err").toFile());
        builder.environment().putAll(environment);
        var process = builder.start();
        started.add(process.toHandle());
        return process;
    }

    private Process startUntilTheNodeRuns() throws IOException {
        var command = start("exec \"$@\"");
        started.addAll(Eventually.until(
                TIMEOUT,
                "the JVM of the node",
                () -> command.children()
                        .filter(child -> child.info().commandLine().orElse("").contains("-Dserver.port="))
                        .toList(),
                nodes -> !nodes.isEmpty()));
        return command;
    }

    private void terminate(Process command) throws InterruptedException {
        command.destroy();
        assertThat(command.waitFor(TIMEOUT)).isTrue();
        assertThat(temporary).isEmptyDirectory();
        assertThat(started).noneMatch(ProcessHandle::isAlive);
    }

    /** An orphan that has ended counts as alive until it is reaped, but has no command. */
    private void awaitCleanup() {
        Eventually.until(
                TIMEOUT,
                "the end of all processes",
                () -> started.stream()
                        .flatMap(process -> process.info().command().stream())
                        .toList(),
                List::isEmpty);
        assertThat(temporary).isEmptyDirectory();
    }

    private String read(String file) {
        return contentOf(work.resolve(file).toFile());
    }
}

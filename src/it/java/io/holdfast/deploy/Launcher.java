package io.holdfast.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.process.PackagedJar;
import io.holdfast.testing.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** A copy of the launcher script with its own directory and ports, isolated from other clusters. */
final class Launcher {

    /**
     * Server settings for clusters whose clients do not retry. A node that a busy machine delays for a few seconds
     * keeps its leadership, and requests wait for an election instead of failing.
     */
    static final Map<String, String> LONG_TIMEOUTS = Map.of(
            "HOLDFAST_RAFT_ELECTION_TIMEOUT_MIN", "3s",
            "HOLDFAST_RAFT_ELECTION_TIMEOUT_MAX", "4s",
            "HOLDFAST_RAFT_READ_TIMEOUT", "6s",
            "HOLDFAST_LEADER_WAIT", "8s");

    private static final int PORTS = 10;
    private static final int LAST_BASE = Ports.FIRST + Ports.COUNT - PORTS;
    /** The base port depends on the process id, so that concurrent test runs rarely pick the same free ports. */
    private static final int OWN_BASE =
            Ports.FIRST + (int) (ProcessHandle.current().pid() * 97 % (Ports.COUNT / PORTS - 100)) * PORTS;

    private final Path home;
    private final int httpBase = freeBase(OWN_BASE);
    private final int peerBase = freeBase(httpBase + PORTS);
    private final Map<String, String> environment = new HashMap<>();
    private boolean deletedAtEnd;

    Launcher(Path home) throws IOException {
        this.home = home;
        for (var script : List.of("holdfast", "cli/holdfast")) {
            Files.createDirectories(home.resolve(script).getParent());
            Files.copy(Path.of(script), home.resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
        }
        environment.put("XDG_CONFIG_HOME", home.resolve("settings").toString());
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("HOLDFAST_HTTP_BASE", Integer.toString(httpBase));
        environment.put("HOLDFAST_PEER_BASE", Integer.toString(peerBase));
        environment.put("HOLDFAST_JAVA_OPTS", "-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx384m");
        environment.put("HOLDFAST_UP_SECONDS", "300");
    }

    /** The exit code and the combined output of a command. */
    record Outcome(int exitCode, String output) {}

    void takeJar(Path jar) throws IOException {
        Files.createDirectories(home.resolve("target"));
        Files.copy(jar, home.resolve("target/holdfast.jar"));
        endAtExit();
    }

    /** Starts nodes from the unpacked jar and AOT cache that all process tests share. */
    void takePackagedJar() {
        var packaged = PackagedJar.prepared();
        environment.put("HOLDFAST_JAR", packaged.path().toString());
        environment.put("HOLDFAST_JAVA_OPTS", String.join(" ", packaged.jvmOptions()));
        endAtExit();
    }

    private void endAtExit() {
        Runtime.getRuntime().addShutdownHook(new Thread(this::endWhatIsLeft, "end the nodes of an abandoned cluster"));
    }

    private void endWhatIsLeft() {
        if (Files.exists(home.resolve(".holdfast"))) {
            run(Duration.ofMinutes(1), "down");
        }
        if (deletedAtEnd) {
            FileSystemUtils.deleteRecursively(home.toFile());
        }
    }

    /** Marks the launcher's directory for deletion during cleanup, after its nodes have stopped. */
    void deleteAtEnd() {
        deletedAtEnd = true;
    }

    void set(String variable, String value) {
        environment.put(variable, value);
    }

    void useLongTimeouts() {
        environment.putAll(LONG_TIMEOUTS);
    }

    int httpPort(int node) {
        return httpBase + node;
    }

    Outcome run(Duration limit, String... arguments) {
        return execute(
                limit,
                Stream.concat(Stream.of("./holdfast"), Arrays.stream(arguments)).toList());
    }

    /** Runs a shell command as if a user had pasted it from the launcher's output. */
    Outcome shell(Duration limit, String line) {
        return execute(limit, List.of("bash", "-c", line));
    }

    private Outcome execute(Duration limit, List<String> command) {
        try {
            var output = Files.createTempFile(home, "output", ".txt");
            var builder = new ProcessBuilder(command)
                    .directory(home.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .redirectInput(
                            ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
            builder.environment().keySet().removeIf(name -> name.startsWith("HOLDFAST_"));
            builder.environment().putAll(environment);
            var process = builder.start();
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroy();
                throw new AssertionError("%s took longer than %s and has printed %s"
                        .formatted(command, limit, Files.readString(output, UTF_8)));
            }
            return new Outcome(process.exitValue(), Files.readString(output, UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while running " + command, e);
        }
    }

    private static int freeBase(int from) {
        return IntStream.iterate(from, base -> base <= LAST_BASE, base -> base + PORTS)
                .filter(base -> IntStream.range(base, base + PORTS).allMatch(Ports::isFree))
                .findFirst()
                .orElseThrow();
    }
}

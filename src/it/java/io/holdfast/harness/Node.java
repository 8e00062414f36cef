package io.holdfast.harness;

import io.holdfast.testing.Ports;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One cluster node, with its ports and a directory for its data and log. Each run is a process or embedded. */
public final class Node {

    /** An embedded node that is starting ends only after its start. */
    private static final Duration KILL_TIMEOUT = Duration.ofMinutes(2);

    private final String name;
    private final Path directory;
    private final int httpPort = Ports.free();
    private volatile int peerPort = Ports.free();
    private volatile @Nullable NodeRun run;
    private volatile Duration clockOffset = Duration.ZERO;
    private List<String> wrapper = List.of();
    private boolean paused;
    private long logStart;

    Node(String name, Path directory) {
        this.name = name;
        this.directory = directory;
    }

    String name() {
        return name;
    }

    int httpPort() {
        return httpPort;
    }

    /** Takes effect at the next start. */
    void changePeerPort() {
        peerPort = Ports.free();
    }

    /** The actual peer port; peers connect to it through the node's relay. */
    int peerPort() {
        return peerPort;
    }

    Path dataDirectory() {
        return directory.resolve("data");
    }

    /** Sets the command that executes the JVM of later runs, such as {@code nsenter}. */
    public synchronized void wrapProcess(List<String> command) {
        wrapper = command;
    }

    synchronized void startProcess(PackagedJar jar, Map<String, String> properties, Map<String, String> environment) {
        try {
            run = ProcessRun.start(wrapper, jar, arguments(properties), environment, prepareStart());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + name, e);
        }
    }

    synchronized void startEmbedded(Map<String, String> properties) {
        try {
            run = EmbeddedRun.start(arguments(properties), () -> Instant.now().plus(clockOffset), prepareStart());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + name, e);
        }
    }

    private static List<String> arguments(Map<String, String> properties) {
        return properties.entrySet().stream()
                .map(property -> "--" + property.getKey() + "=" + property.getValue())
                .toList();
    }

    /** Returns the log file. */
    private Path prepareStart() throws IOException {
        if (isAlive()) {
            throw new IllegalStateException(name + " is running already");
        }
        Files.createDirectories(directory);
        logStart = logFile().toFile().length();
        paused = false;
        return logFile();
    }

    boolean isAlive() {
        return run instanceof NodeRun last && last.exitCode().isEmpty();
    }

    boolean isEmbedded() {
        return run instanceof EmbeddedRun;
    }

    /** Whether the node is embedded, and has a connection from this local port to a peer. */
    boolean connectsFrom(int port) {
        return run instanceof EmbeddedRun(var embedded) && embedded.connectsFrom(port);
    }

    /** Sets the wall clock of embedded runs. */
    void offsetClock(Duration offset) {
        clockOffset = offset;
    }

    synchronized boolean isPaused() {
        return paused && isAlive();
    }

    long pid() {
        return process().pid();
    }

    /** Shuts the node down gracefully, and waits for its exit. */
    void terminate(Duration limit) {
        if (isPaused()) {
            throw new IllegalStateException(name + " is paused and cannot handle the signal");
        }
        running().terminate();
        awaitExit(limit);
    }

    /** Ends the node abruptly, and waits for its exit. */
    void kill() {
        running().kill();
        awaitExit(KILL_TIMEOUT);
    }

    /** Like {@link #kill}, but tolerates a node that is down or already exiting. */
    void killIfRunning() {
        if (run instanceof NodeRun last) {
            last.kill();
            awaitExit(KILL_TIMEOUT);
        }
    }

    synchronized void pause() {
        process().signal("STOP");
        paused = true;
    }

    synchronized void resume() {
        process().signal("CONT");
        paused = false;
    }

    /** The exit code of the last run, once it has exited. */
    OptionalInt exitCode() {
        return run instanceof NodeRun last ? last.exitCode() : OptionalInt.empty();
    }

    int awaitExit(Duration limit) {
        var last = lastRun();
        try {
            if (!last.awaitExit(limit)) {
                throw new AssertionError(
                        "%s is still running after %s; its log ends with%n%s".formatted(name, limit, logTail(30)));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while " + name + " ends", e);
        }
        return last.exitCode().orElseThrow();
    }

    void wipe() {
        if (isAlive()) {
            throw new IllegalStateException(name + " is running: its data directory is in use");
        }
        delete(dataDirectory());
    }

    /** The node's log output since its last start. */
    synchronized String log() {
        try (var file = new RandomAccessFile(logFile().toFile(), "r")) {
            var bytes = new byte[(int) (file.length() - logStart)];
            file.seek(logStart);
            file.readFully(bytes);
            return new String(bytes, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The log lines that match the pattern, from all runs of the node. */
    List<String> logLines(Pattern pattern) {
        if (!Files.exists(logFile())) {
            return List.of();
        }
        try (var lines = Files.lines(logFile(), StandardCharsets.ISO_8859_1)) {
            return lines.filter(pattern.asPredicate()).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String logTail(int lines) {
        var all = log().lines().toList();
        return String.join("\n", all.subList(Math.max(0, all.size() - lines), all.size()));
    }

    public static void delete(Path directory) {
        if (!Files.exists(directory)) {
            return;
        }
        try (var files = Files.walk(directory)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + directory, e);
        }
    }

    /** Writes the stacks of all threads, including virtual ones, beside the log. Never hides the test's own failure. */
    synchronized void dumpThreads() {
        if (!isAlive() || paused) {
            return;
        }
        var file = directory.toAbsolutePath().resolve("threads.txt");
        try {
            Jcmd.run(lastRun().pid(), "Thread.dump_to_file -overwrite '%s'".formatted(file));
        } catch (AssertionError e) {
            System.err.println("cannot dump the threads of " + name + ": " + e.getMessage());
        }
    }

    private Path logFile() {
        return directory.resolve("node.log");
    }

    private NodeRun lastRun() {
        if (run instanceof NodeRun last) {
            return last;
        }
        throw new IllegalStateException(name + " was never started");
    }

    private NodeRun running() {
        if (!isAlive()) {
            throw new IllegalStateException(name + " is not running");
        }
        return lastRun();
    }

    private ProcessRun process() {
        if (running() instanceof ProcessRun process) {
            return process;
        }
        throw new IllegalStateException(name + " is embedded: use ClusterPlan.asProcesses, or -Dtest.nodes=processes");
    }
}

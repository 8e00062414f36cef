package io.holdfast.process;

import io.holdfast.testing.Ports;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One cluster node: a process running the packaged jar, with a directory for its data and log. */
final class Node {

    private static final Duration SIGNAL_TIMEOUT = Duration.ofSeconds(10);

    private final String name;
    private final Path directory;
    private final int httpPort = Ports.free();
    private final int peerPort = Ports.free();
    private @Nullable Process process;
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

    /** The actual peer port; peers connect to it through the node's relay. */
    int peerPort() {
        return peerPort;
    }

    Path dataDirectory() {
        return directory.resolve("data");
    }

    synchronized void start(
            List<String> jvmOptions, Path jar, Map<String, String> properties, Map<String, String> environment) {
        if (isAlive()) {
            throw new IllegalStateException(name + " is running already");
        }
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(jvmOptions);
        command.addAll(List.of("-jar", jar.toString()));
        properties.forEach((key, value) -> command.add("--" + key + "=" + value));
        try {
            Files.createDirectories(directory);
            var log = logFile();
            logStart = Files.exists(log) ? Files.size(log) : 0;
            var builder = new ProcessBuilder(command);
            builder.environment().putAll(environment);
            process = builder.directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start();
            paused = false;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + name, e);
        }
    }

    synchronized boolean isAlive() {
        return process != null && process.isAlive();
    }

    synchronized boolean isPaused() {
        return paused && isAlive();
    }

    synchronized long pid() {
        return running().pid();
    }

    /** Sends SIGTERM, and waits for the process to exit. */
    void terminate(Duration limit) {
        Process running;
        synchronized (this) {
            if (paused) {
                throw new IllegalStateException(name + " is paused and cannot handle the signal");
            }
            running = running();
        }
        running.destroy();
        awaitEnd(running, limit);
    }

    /** Sends SIGKILL, and waits for the process to exit. */
    void kill() {
        Process running;
        synchronized (this) {
            running = running();
        }
        running.destroyForcibly();
        awaitEnd(running, SIGNAL_TIMEOUT);
    }

    /** Like {@link #kill}, but tolerates a process that is already exiting. */
    void killIfRunning() {
        Process last;
        synchronized (this) {
            last = process;
        }
        if (last != null) {
            awaitEnd(last.destroyForcibly(), SIGNAL_TIMEOUT);
        }
    }

    synchronized void pause() {
        signal("STOP");
        paused = true;
    }

    synchronized void resume() {
        signal("CONT");
        paused = false;
    }

    /** The exit code of the last run, once it has exited. */
    synchronized OptionalInt exitCode() {
        return process == null || process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue());
    }

    int awaitExit(Duration limit) {
        Process last;
        synchronized (this) {
            last = process;
        }
        if (last == null) {
            throw new IllegalStateException(name + " was never started");
        }
        awaitEnd(last, limit);
        return last.exitValue();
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

    static void delete(Path directory) {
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
        if (process == null || !process.isAlive() || paused) {
            return;
        }
        var file = directory.toAbsolutePath().resolve("threads.txt");
        try {
            Jcmd.run(process.pid(), "Thread.dump_to_file -overwrite '%s'".formatted(file));
        } catch (AssertionError e) {
            System.err.println("cannot dump the threads of " + name + ": " + e.getMessage());
        }
    }

    private Path logFile() {
        return directory.resolve("node.log");
    }

    private void signal(String signal) {
        try {
            var kill = new ProcessBuilder("kill", "-" + signal, Long.toString(pid()))
                    .redirectErrorStream(true)
                    .start();
            if (!kill.waitFor(SIGNAL_TIMEOUT) || kill.exitValue() != 0) {
                throw new IllegalStateException("cannot send " + signal + " to " + name + ": "
                        + new String(kill.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while sending " + signal, e);
        }
    }

    private Process running() {
        if (process == null || !process.isAlive()) {
            throw new IllegalStateException(name + " is not running");
        }
        return process;
    }

    private void awaitEnd(Process ending, Duration limit) {
        try {
            if (!ending.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new AssertionError(
                        "%s is still running after %s; its log ends with%n%s".formatted(name, limit, logTail(30)));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while " + name + " ends", e);
        }
    }
}

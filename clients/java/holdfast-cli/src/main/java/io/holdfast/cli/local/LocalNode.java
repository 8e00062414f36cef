package io.holdfast.cli.local;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.holdfast.cli.core.CommandFailure;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** A node of the local cluster, with its directory under {@code .holdfast} and its process. */
record LocalNode(String name, Path directory, int httpPort, int peerPort) {

    static final String HOST = "127.0.0.1";
    static final String LOG_FILE = "node.log";

    /** Shows later commands that the node is stopping, even if the command that stops it is interrupted. */
    private static final String ENDING_FILE = "ending";

    private static final ProcessControl CONTROL = ProcessControl.current();
    private static final Duration START_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration EXIT_CODE_TIMEOUT = Duration.ofSeconds(5);

    String url() {
        return "http://" + HOST + ":" + httpPort;
    }

    String peerAddress() {
        return HOST + ":" + peerPort;
    }

    Path log() {
        return directory.resolve(LOG_FILE);
    }

    Path data() {
        return directory.resolve("data");
    }

    boolean hasData() {
        var files = data().toFile().list();
        return files != null && files.length > 0;
    }

    /** Returns the process if the node is running. */
    Optional<ProcessHandle> process() throws IOException, InterruptedException {
        var pid = read(ProcessControl.PID_FILE);
        if (!pid.matches("[0-9]{1,18}")) {
            return Optional.empty();
        }
        // The handle signals only the process that has the id now, so it is obtained before the check.
        var process = ProcessHandle.of(Long.parseLong(pid));
        return process.isPresent() && CONTROL.isNode(process.get(), directory) ? process : Optional.empty();
    }

    boolean isRunning() throws IOException, InterruptedException {
        return process().isPresent();
    }

    boolean isStopping() throws IOException, InterruptedException {
        return Files.exists(directory.resolve(ENDING_FILE)) && isRunning();
    }

    void start(ProcessBuilder builder) throws IOException, InterruptedException {
        Files.createDirectories(directory);
        for (var file : List.of(ProcessControl.PID_FILE, ProcessControl.EXIT_FILE, ENDING_FILE)) {
            Files.deleteIfExists(directory.resolve(file));
        }
        var now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        Files.writeString(log(), "--- " + now + " start of " + name + "\n", CREATE, APPEND);
        CONTROL.start(builder.redirectErrorStream(true).redirectOutput(Redirect.appendTo(log().toFile())), directory);
        if (!Stopwatch.await(START_TIMEOUT, () -> !read(ProcessControl.PID_FILE).isEmpty())) {
            throw CommandFailure.failed(name + " did not start: see " + log());
        }
    }

    /** Requests a graceful shutdown, without waiting for it. */
    void terminate() throws IOException, InterruptedException {
        var process = process();
        if (process.isPresent()) {
            Files.writeString(directory.resolve(ENDING_FILE), "");
            CONTROL.terminate(process.get(), directory);
        }
    }

    /** Kills the process and waits for its end. */
    void kill() throws IOException, InterruptedException {
        var process = process();
        if (process.isPresent()) {
            CONTROL.kill(process.get(), directory);
            if (!awaitExit(START_TIMEOUT)) {
                throw CommandFailure.failed(name + " (process " + process.get().pid() + ") did not exit");
            }
        }
    }

    /** Returns whether the process has ended within the timeout. */
    boolean awaitExit(Duration timeout) throws IOException, InterruptedException {
        if (!Stopwatch.await(timeout, () -> !isRunning())) {
            return false;
        }
        // The parent of the node records the exit code a moment later, unless it was killed too.
        Stopwatch.await(EXIT_CODE_TIMEOUT, () -> !read(ProcessControl.EXIT_FILE).isEmpty());
        return true;
    }

    /** Describes how the process ended. */
    String exitStatus() throws IOException {
        var code = read(ProcessControl.EXIT_FILE);
        return switch (code) {
            case "" -> "down";
            case "0", "" + ProcessControl.TERMINATED -> "stopped";
            case "" + ProcessControl.KILLED -> "killed";
            default -> "exit " + code;
        };
    }

    /** Explains the exit code, after a comma; empty if it has no special meaning. */
    String exitReason() throws IOException {
        return switch (read(ProcessControl.EXIT_FILE)) {
            case "70" -> ", consensus engine died";
            case "74" -> ", storage refused";
            case "77" -> ", data of another user";
            case "78" -> ", configuration refused";
            default -> "";
        };
    }

    private String read(String file) throws IOException {
        try {
            return Files.readString(directory.resolve(file)).strip();
        } catch (NoSuchFileException _) {
            return "";
        }
    }
}

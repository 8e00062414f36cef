package io.holdfast.cli.local;

import io.holdfast.cli.process.ConsoleInterrupt;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

/**
 * Runs a node in a hidden console of its own, and recognizes it by its start time. No process waits for the node, so
 * its exit code is known only if it ends during its start or by a command.
 */
final class WindowsProcesses implements ProcessControl {

    private static final String START_FILE = "started";

    /** The JDK creates the console for a process that inherits no standard stream. */
    @Override
    public void start(ProcessBuilder builder, Path directory) throws IOException {
        var process = builder.start();
        process.getOutputStream().close();
        Files.writeString(directory.resolve(START_FILE), startTime(process.toHandle()));
        Files.writeString(directory.resolve(PID_FILE), process.pid() + "\n");
        var _ = process.onExit().thenAccept(ended -> recordExit(directory, ended.exitValue()));
    }

    @Override
    public boolean isNode(ProcessHandle process, Path directory) throws IOException {
        var file = directory.resolve(START_FILE);
        return process.isAlive() && Files.exists(file) && Files.readString(file).equals(startTime(process));
    }

    private static String startTime(ProcessHandle process) {
        return process.info().startInstant().map(Instant::toString).orElse("");
    }

    /** Windows has no SIGTERM, but a JVM also runs its shutdown hooks on Ctrl-C. */
    @Override
    public void terminate(ProcessHandle process, Path directory) throws IOException, InterruptedException {
        recordExit(directory, TERMINATED);
        new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ConsoleInterrupt.class.getName(),
                        Long.toString(process.pid()))
                .redirectErrorStream(true)
                .redirectOutput(
                        Redirect.appendTo(directory.resolve(LocalNode.LOG_FILE).toFile()))
                .start()
                .waitFor();
    }

    @Override
    public void kill(ProcessHandle process, Path directory) {
        recordExit(directory, KILLED);
        process.destroyForcibly();
    }

    private static void recordExit(Path directory, int code) {
        try {
            Files.writeString(directory.resolve(EXIT_FILE), code + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

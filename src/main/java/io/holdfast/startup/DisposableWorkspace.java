package io.holdfast.startup;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.springframework.util.FileSystemUtils;

/** Owns the directory and the JVMs of a disposable node, and discards them when this process or its parent ends. */
final class DisposableWorkspace implements AutoCloseable {

    static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private static final Duration PARENT_CHECK_INTERVAL = Duration.ofMillis(200);

    /** Spring reads every variable as a property, and those of the application under test are not for the node. */
    private static final Pattern INHERITED_VARIABLES =
            Pattern.compile("(?i)PATH|HOME|LANG|LC_\\w+|TZ|(DY)?LD_LIBRARY_PATH|SystemRoot|TE?MP");

    private static final Pattern INHERITED_OPTIONS = Pattern.compile("-Xmx.*|-Djavax\\.net\\.ssl\\..*");

    /** Favors a fast start over throughput, and keeps the JVM's messages off standard output. */
    static final List<String> JVM_OPTIONS = List.of(
            "-Xmx512m",
            "-XX:InitialRAMPercentage=5",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:ReservedCodeCacheSize=240m",
            "-XX:MetaspaceSize=256m",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:-UsePerfData",
            "-XX:+DisplayVMOutputToStderr",
            "-Xlog:disable",
            "-Xlog:all=error:stderr",
            "--enable-native-access=ALL-UNNAMED");

    private final Path directory;
    private final PrintStream err;
    private final List<Process> processes = new ArrayList<>();
    private boolean closed;

    DisposableWorkspace(Path directory, PrintStream err) {
        this.directory = directory;
        this.err = err;
    }

    static DisposableWorkspace open(PrintStream err) throws IOException {
        var parent = ProcessHandle.current().parent();
        var workspace = new DisposableWorkspace(Files.createTempDirectory("holdfast-disposable-"), err);
        Runtime.getRuntime().addShutdownHook(new Thread(workspace::close));
        parent.ifPresent(process -> Thread.ofPlatform().daemon().start(() -> workspace.closeAfter(process)));
        return workspace;
    }

    /** A process counts as alive until it is reaped, but its children get another parent at once. */
    private void closeAfter(ProcessHandle parent) {
        while (parent.isAlive()
                && ProcessHandle.current().parent().filter(parent::equals).isPresent()) {
            LockSupport.parkNanos(PARENT_CHECK_INTERVAL.toNanos());
        }
        close();
    }

    Path directory() {
        return directory;
    }

    /** @throws InterruptedException if this workspace has been closed */
    synchronized Process startJava(List<String> arguments) throws IOException, InterruptedException {
        requireOpen();
        var command = new ArrayList<String>();
        command.add(JAVA);
        command.addAll(JVM_OPTIONS);
        command.add("-Djava.io.tmpdir=" + directory);
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(INHERITED_OPTIONS.asMatchPredicate())
                .forEach(command::add);
        command.addAll(arguments);
        var builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment()
                .keySet()
                .removeIf(INHERITED_VARIABLES.asMatchPredicate().negate());
        var process = builder.start();
        processes.add(process);
        return process;
    }

    /** Runs a JVM to its end, and throws unless it succeeds. */
    void runJava(List<String> arguments) throws IOException, InterruptedException {
        var process = startJava(arguments);
        process.getInputStream().transferTo(err);
        int code = process.waitFor();
        requireOpen();
        if (code != 0) {
            throw new IOException("java " + String.join(" ", arguments) + " ended with exit code " + code);
        }
    }

    private synchronized void requireOpen() throws InterruptedException {
        if (closed) {
            throw new InterruptedException("the disposable node is ending");
        }
    }

    /** Kills the JVMs, since a graceful shutdown would only save data that is about to be deleted. */
    @Override
    public synchronized void close() {
        closed = true;
        processes.forEach(process -> process.toHandle().destroyForcibly());
        processes.forEach(process -> process.onExit().join());
        try {
            FileSystemUtils.deleteRecursively(directory);
        } catch (IOException e) {
            err.println("holdfast: " + directory + " cannot be deleted: " + e);
        }
    }
}

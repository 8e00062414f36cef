package io.holdfast.startup;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import org.springframework.util.FileSystemUtils;

/** Owns the directory and the JVMs of a disposable node, and discards them when this process or its parent ends. */
final class DisposableWorkspace implements AutoCloseable {

    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private static final Duration PARENT_CHECK_INTERVAL = Duration.ofMillis(200);

    /** The Java client kills a command that has not ended after ten seconds, so its files must be deleted sooner. */
    private static final Duration DELETION_DELAY_MAX = Duration.ofSeconds(7);

    /** Spring reads every variable as a property, and those of the application under test are not for the node. */
    private static final Pattern INHERITED_VARIABLES =
            Pattern.compile("(?i)PATH|HOME|LANG|LC_\\w+|TZ|(DY)?LD_LIBRARY_PATH|SystemRoot|TE?MP");

    private static final Pattern INHERITED_OPTIONS = Pattern.compile("-Xmx.*|-Djavax\\.net\\.ssl\\..*");

    /** Favors a fast start over throughput, and keeps the JVM's messages off standard output. */
    private static final List<String> JVM_OPTIONS = List.of(
            "-Xmx512m",
            "-XX:InitialRAMPercentage=5",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:ReservedCodeCacheSize=240m",
            "-XX:MetaspaceSize=256m",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:-UsePerfData",
            "-XX:+DisplayVMOutputToStderr",
            // A crash leaves no files in the user's project. JDK 25.0.3 can crash just after writing a class archive.
            "-XX:+ErrorFileToStderr",
            "-XX:-CreateCoredumpOnCrash",
            "-Xlog:disable",
            "-Xlog:all=error:stderr");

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

    /**
     * Copies the jar, which its owner may replace or delete while the node runs. The JVM recognizes the jar of a class
     * archive by its size and time, so the copy's time is its checksum.
     *
     * @throws InterruptedException if this workspace has been closed
     */
    synchronized Path copyJar(Path jar) throws IOException, InterruptedException {
        requireOpen();
        var copy = directory.resolve("holdfast.jar");
        try (var content = new CheckedInputStream(Files.newInputStream(jar), new CRC32())) {
            Files.copy(content, copy);
            return Files.setLastModifiedTime(
                    copy, FileTime.from(content.getChecksum().getValue(), TimeUnit.SECONDS));
        }
    }

    /** @throws InterruptedException if this workspace has been closed */
    synchronized Process startJava(List<String> arguments, Redirect errors) throws IOException, InterruptedException {
        requireOpen();
        var command = new ArrayList<String>();
        command.add(JAVA);
        command.addAll(JVM_OPTIONS);
        command.add("-Djava.io.tmpdir=" + directory);
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(INHERITED_OPTIONS.asMatchPredicate())
                .forEach(command::add);
        command.addAll(arguments);
        var builder = new ProcessBuilder(command).redirectError(errors);
        builder.environment()
                .keySet()
                .removeIf(INHERITED_VARIABLES.asMatchPredicate().negate());
        var process = builder.start();
        processes.add(process);
        return process;
    }

    private synchronized void requireOpen() throws InterruptedException {
        if (closed) {
            throw new InterruptedException("the disposable node is ending");
        }
    }

    /** Ends the JVMs, and waits while a node writes the class archive. */
    @Override
    public synchronized void close() {
        closed = true;
        processes.forEach(DisposableWorkspace::requestExit);
        var exits =
                CompletableFuture.allOf(processes.stream().map(Process::onExit).toArray(CompletableFuture<?>[]::new));
        exits.copy()
                .completeOnTimeout(null, DELETION_DELAY_MAX.toSeconds(), TimeUnit.SECONDS)
                .join();
        FileSystemUtils.deleteRecursively(directory.toFile());
        exits.join();
        try {
            FileSystemUtils.deleteRecursively(directory);
        } catch (IOException e) {
            err.println("holdfast: " + directory + " cannot be deleted: " + e);
        }
    }

    /** See {@link DisposableNode}. A signal would not do, because on Windows it kills. */
    private static void requestExit(Process process) {
        try (var input = process.getOutputStream()) {
            input.write('\n');
        } catch (IOException _) {
            // The JVM has already ended.
        }
    }
}

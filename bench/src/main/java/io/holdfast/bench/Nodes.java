package io.holdfast.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The server processes of one cluster: starts them, waits until they are ready, and ends them by their process ids. */
final class Nodes implements AutoCloseable {

    /** The size of the range of ports. */
    static final int PORTS = 2_500;

    static final int CLUSTER_SIZE = 3;

    private static final AtomicInteger NEXT_PORT = new AtomicInteger();
    private static final long STOP_SECONDS = 5;
    private static final int LOG_LINES_SHOWN = 15;

    private final Path directory;
    private final boolean keepFiles;
    private final int firstPort;
    private final int size;
    private final List<Process> running = new ArrayList<>();
    private final List<List<String>> commands = new ArrayList<>();
    private boolean closed;

    Nodes(NodeOptions options, String name) throws IOException {
        this(options, name, CLUSTER_SIZE);
    }

    /** Creates a new directory, which is deleted at the end unless the options keep it. */
    Nodes(NodeOptions options, String name, int size) throws IOException {
        this.size = size;
        directory = Files.createTempDirectory(Files.createDirectories(options.directory), name + "-");
        keepFiles = options.keepsFiles;
        firstPort = options.firstPort;
    }

    /** Returns a port of the range, because an ephemeral one may be taken while its node restarts. */
    int freePort() throws IOException {
        for (int attempt = 0; attempt < PORTS; attempt++) {
            int port = firstPort + NEXT_PORT.getAndIncrement() % PORTS;
            try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return port;
            } catch (BindException _) {
                // the port is in use
            }
        }
        throw new IOException("no port is free from " + firstPort + " on: set another --first-port");
    }

    int[] freePorts(int count) throws IOException {
        int[] ports = new int[count];
        for (int i = 0; i < count; i++) {
            ports[i] = freePort();
        }
        return ports;
    }

    /** The number of nodes that the cluster is to have. */
    int size() {
        return size;
    }

    Path directory() {
        return directory;
    }

    Path directoryOf(String node) throws IOException {
        return Files.createDirectories(directory.resolve(node));
    }

    synchronized void start(String node, List<String> command) throws IOException {
        if (closed) {
            throw new IOException("interrupted before " + node + " was started");
        }
        running.add(launch(node, command));
        commands.add(List.copyOf(command));
    }

    /** Kills a node and starts it again with the same command and its data directory. */
    synchronized void crashAndStart(int index, String node) throws IOException, InterruptedException {
        Process crashed = running.get(index);
        var command = commands.get(index);
        crashed.destroyForcibly().waitFor();
        Process process = launch(node, command);
        running.set(index, process);
    }

    private Process launch(String node, List<String> command) throws IOException {
        Process process = new ProcessBuilder(command)
                .directory(directoryOf(node).toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(logOf(node).toFile()))
                .start();
        process.getOutputStream().close();
        return process;
    }

    synchronized List<Long> pids() {
        return running.stream().map(Process::pid).toList();
    }

    /** Checks a condition every 100 ms; fails at once if a node has died, and shows the end of its log. */
    void await(String what, int seconds, BooleanSupplier ready) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (!ready.getAsBoolean()) {
            boolean died = !allAlive();
            if (died || System.nanoTime() - deadline > 0) {
                String trouble =
                        died ? "a node exited while waiting for " : "waited " + seconds + " s without success for ";
                throw new IOException(trouble + what + "\n" + logEnds());
            }
            Thread.sleep(100);
        }
    }

    /** A request that fails while the nodes are not ready. */
    interface Probe {
        void run() throws IOException;
    }

    void awaitSuccess(String what, int seconds, Probe probe) throws IOException, InterruptedException {
        await(what, seconds, () -> {
            try {
                probe.run();
                return true;
            } catch (IOException e) {
                return false;
            }
        });
    }

    private synchronized boolean allAlive() {
        return running.stream().allMatch(Process::isAlive);
    }

    @Override
    public synchronized void close() {
        closed = true;
        var descendants = running.stream().flatMap(Process::descendants).toList();
        running.forEach(Process::destroy);
        try {
            for (Process process : running) {
                if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                    process.destroyForcibly().waitFor(STOP_SECONDS, TimeUnit.SECONDS);
                }
            }
        } catch (InterruptedException e) {
            running.forEach(Process::destroyForcibly);
            Thread.currentThread().interrupt();
        }
        descendants.forEach(ProcessHandle::destroyForcibly);
        running.clear();
        if (!keepFiles) {
            deleteFiles();
        }
    }

    private Path logOf(String node) {
        return directory.resolve(node + ".log");
    }

    private String logEnds() throws IOException {
        var text = new StringBuilder();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path log : files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList()) {
                List<String> lines = new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
                        .lines()
                        .toList();
                text.append("--- ").append(log).append('\n');
                lines.subList(Math.max(0, lines.size() - LOG_LINES_SHOWN), lines.size())
                        .forEach(line -> text.append(line).append('\n'));
            }
        }
        return text.toString();
    }

    private void deleteFiles() {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException | UncheckedIOException e) {
            // leftover files do not affect the measurement
        }
    }
}

package io.holdfast.client;

import static io.holdfast.client.Waits.eventually;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;

/** Runs real nodes from the server's jar on loopback. */
public final class ServerCluster implements AutoCloseable {

    private static final Duration START_LIMIT = Duration.ofMinutes(5);

    private final List<ProcessBuilder> commands = new ArrayList<>();
    private final List<Process> processes = new ArrayList<>();
    private final List<String> addresses = new ArrayList<>();
    private final Path directory;
    private final ClusterClient requests;
    private final SSLContext tls;
    private final String key;
    private final List<String> nodeArguments;

    /** Starts three nodes. */
    ServerCluster() throws IOException {
        this(3);
    }

    public ServerCluster(int size) throws IOException {
        this(size, null, null, List.of());
    }

    /** Starts nodes with further arguments. The TLS context and the key are those of the clients, and may be null. */
    public ServerCluster(int size, SSLContext tls, String key, List<String> nodeArguments) throws IOException {
        this.tls = tls;
        this.key = key;
        this.nodeArguments = nodeArguments;
        var jar = Path.of(System.getProperty("holdfast.jar", "../../../target/holdfast.jar"));
        if (!Files.isRegularFile(jar)) {
            throw new IllegalStateException("these tests need the server, and there is no " + jar
                    + ": build it with ./mvnw package -Pquick in the root of the repository, or name it with"
                    + " -Dholdfast.jar=PATH");
        }
        directory = Files.createTempDirectory(Files.createDirectories(Path.of("target")), "cluster");
        var ports = new ArrayList<Integer>();
        var members = new ArrayList<String>();
        for (int node = 0; node < size; node++) {
            ports.add(Ports.next());
            addresses.add((tls == null ? "http" : "https") + "://127.0.0.1:" + ports.get(node));
            members.add("n" + (node + 1) + "/127.0.0.1:" + Ports.next() + "/" + addresses.get(node));
        }
        requests = new ClusterClient(
                new Nodes(addresses.stream().map(URI::create).toList()), () -> key, () -> tls, Duration.ofSeconds(30));
        // CI embeds single nodes in a shared JVM. Tests of clusters pause their nodes, which needs processes.
        var embedded = System.getenv("EMBEDDED_NODE_JAVA");
        var java = size == 1 && embedded != null
                ? Path.of(embedded)
                : Path.of(System.getProperty("java.home"), "bin", "java");
        for (int node = 0; node < size; node++) {
            commands.add(command(java, jar, "n" + (node + 1), ports.get(node), members));
            processes.add(commands.getLast().start());
        }
        awaitLeader();
    }

    private ProcessBuilder command(Path java, Path jar, String node, int port, List<String> members) {
        var command = new ArrayList<>(List.of(
                java.toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:+UseSerialGC",
                "-XX:MetaspaceSize=256m",
                "-XX:TieredStopAtLevel=1",
                // A full collection can exceed the election timeout. A small code cache or old generation triggers one.
                "-XX:ReservedCodeCacheSize=240m",
                "-XX:SweeperThreshold=50",
                "-Xmn96m",
                "-Xms640m",
                "-Xmx640m"));
        // The server's tests leave a copy of the jar with an AOT cache, which shortens the startup.
        var classes = jar.resolveSibling("classes.aot");
        if (Files.isReadable(classes)) {
            command.add("-XX:AOTCache=" + classes);
        }
        command.addAll(List.of(
                "-jar",
                jar.toString(),
                "--server.address=127.0.0.1",
                "--server.port=" + port,
                "--holdfast.data-groups=2", // the fewest with which requests span groups
                "--holdfast.node.id=" + node,
                "--holdfast.node.data-dir=" + directory.resolve(node).toAbsolutePath(),
                "--holdfast.cluster.members=" + String.join(",", members)));
        command.addAll(nodeArguments);
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve(node + ".log").toFile()));
    }

    private void awaitLeader() {
        try (var holdfast = client().requestLimit(START_LIMIT).build()) {
            // Ends the wait if a node fails to start.
            processes.forEach(process -> process.onExit().thenRun(() -> holdfast.close(Duration.ZERO)));
            holdfast.locks().lock("started").tryLock();
        } catch (RuntimeException e) {
            close();
            throw new IllegalStateException("the cluster has not started; its logs are in " + directory, e);
        }
    }

    public String[] addresses() {
        return addresses.toArray(String[]::new);
    }

    /** Returns a builder whose limits allow for nodes that have just started on a busy machine. */
    public HoldfastBuilder client() {
        return Holdfast.builder()
                .nodes(addresses())
                .tls(tls)
                .key(key)
                .sessionTtl(Duration.ofMinutes(1))
                .requestLimit(Duration.ofMinutes(1));
    }

    /** Returns the body of the response to a GET request. */
    public String get(String path) {
        return new String(requests().send(Request.get(path)).body(), StandardCharsets.UTF_8);
    }

    /** Waits until the given number of requests are queued for a lock. */
    public void awaitWaiters(String lock, int count) {
        eventually(() ->
                requests.send(Request.get(Request.path("locks", lock))).json().number("waiterCount", 0) == count);
    }

    /** Ends the session that owns a temporary queue. */
    public void endSessionOf(String queue) {
        var session =
                requests.send(Request.get(Request.path("queues", queue))).json().requiredText("session");
        requests.send(Request.delete(Request.path("sessions", session)));
    }

    public void deleteQueue(String queue) {
        requests.send(Request.delete(Request.path("queues", queue)));
    }

    public void forceRelease(String lock) {
        requests.send(Request.post(Request.path("locks", lock, "force-release"), Map.of("reason", "test")));
    }

    /** Returns a raw client for operations that the public API does not offer. */
    ClusterClient requests() {
        return requests;
    }

    /** Returns the index in {@link #addresses()} of the leader of the coordination group. */
    int leader() {
        var leader = new AtomicReference<>("");
        eventually(() -> !leader.updateAndGet(last -> requests.send(Request.get(Request.path("cluster")))
                        .json()
                        .text("leader"))
                .isEmpty());
        return Integer.parseInt(leader.get().substring(1)) - 1;
    }

    Process process(int index) {
        return processes.get(index);
    }

    /** Restarts the nodes that a test has killed, and waits until they are ready. */
    void restartKilledNodes() throws IOException {
        for (int node = 0; node < processes.size(); node++) {
            if (!processes.get(node).isAlive()) {
                processes.set(node, commands.get(node).start());
                var nodes = new Nodes(List.of(URI.create(addresses.get(node))));
                try (var client = new ClusterClient(nodes, () -> key, () -> tls, START_LIMIT)) {
                    client.send(Request.get("/readyz"));
                }
            }
        }
    }

    @Override
    public void close() {
        requests.close();
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
        deleteExceptLogs(directory.toFile());
    }

    /** Unlike a walk, tolerates files that vanish: an embedded node stops later than its process. */
    private static void deleteExceptLogs(File folder) {
        for (var file : Objects.requireNonNullElse(folder.listFiles(), new File[0])) {
            deleteExceptLogs(file);
            if (!file.getName().endsWith(".log")) {
                file.delete();
            }
        }
    }
}

package io.holdfast.bench;

import io.holdfast.testing.Ports;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Three ZooKeeper servers with the default heap size and settings, with which ZooKeeper syncs its log before
 * acknowledging. Uses the release in ZOOKEEPER_HOME, or else the one downloaded by bench/fetch-zookeeper, or else
 * Debian's package.
 *
 * <p>Debian 12 has 3.8.0, which may delay a single client's request until another request arrives (ZOOKEEPER-4537);
 * such a run is invalid. Newer releases do not have this bug.
 */
record ZooKeeper() implements Contender {

    private static final int NODES = 3;
    private static final int READY_SECONDS = 60;
    private static final int TIMEOUT_MILLIS = 2_000;
    private static final Path FETCHED = Path.of("target/zookeeper");
    private static final Path DEBIAN_JAR = Path.of("/usr/share/java/zookeeper.jar");

    @Override
    public String name() {
        return "zookeeper";
    }

    @Override
    public String cycle() {
        return "Curator, with a session per instance; InterProcessMutex, and "
                + "a sync with each read. A write is acknowledged when a majority has it on disk.";
    }

    @Override
    public boolean consensus() {
        return true;
    }

    @Override
    public Optional<String> missing() {
        return classPath().isEmpty()
                ? Optional.of(
                        "no ZooKeeper: bench/fetch-zookeeper, or apt-get install zookeeper, or set ZOOKEEPER_HOME")
                : Optional.empty();
    }

    @Override
    public Cluster start(Nodes nodes) throws IOException, InterruptedException {
        int[] ports = Ports.free(3 * NODES);
        var endpoints = new ArrayList<Endpoint>();
        for (int n = 0; n < NODES; n++) {
            endpoints.add(Endpoint.loopback(ports[n]));
        }
        for (int n = 1; n <= NODES; n++) {
            nodes.start("n" + n, command(configure(nodes.directoryOf("n" + n), n, ports)));
        }
        for (Endpoint endpoint : endpoints) {
            nodes.await(
                    "ZooKeeper at " + endpoint.authority(),
                    READY_SECONDS,
                    () -> !report(endpoint, "Mode: ").isEmpty());
        }
        String version = report(leader(endpoints), "Zookeeper version: ").replaceFirst("[-,].*", "");
        return new Cluster(version, nodes.pids(), endpoints);
    }

    static Endpoint leader(List<Endpoint> endpoints) throws IOException {
        return endpoints.stream()
                .filter(endpoint -> report(endpoint, "Mode: ").equals("leader"))
                .findFirst()
                .orElseThrow(() -> new IOException("no ZooKeeper server is the leader"));
    }

    private static Path configure(Path directory, int node, int[] ports) throws IOException {
        Path data = Files.createDirectories(directory.resolve("data"));
        Files.writeString(data.resolve("myid"), Integer.toString(node));
        var text = new StringBuilder("""
                tickTime=2000
                initLimit=10
                syncLimit=5
                maxClientCnxns=0
                forceSync=yes
                admin.enableServer=false
                4lw.commands.whitelist=srvr
                clientPortAddress=127.0.0.1
                """);
        text.append("dataDir=").append(data.toAbsolutePath()).append('\n');
        text.append("clientPort=").append(ports[node - 1]).append('\n');
        for (int n = 1; n <= NODES; n++) {
            text.append("server.%d=127.0.0.1:%d:%d\n".formatted(n, ports[NODES + n - 1], ports[2 * NODES + n - 1]));
        }
        return Files.writeString(directory.resolve("zoo.cfg"), text);
    }

    private static List<String> command(Path configuration) {
        return List.of(
                Programs.java(),
                "-Xmx1000m",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                "-cp",
                classPath(),
                "org.apache.zookeeper.server.quorum.QuorumPeerMain",
                configuration.toAbsolutePath().toString());
    }

    /** The class path of the server, or "" if none is installed. */
    private static String classPath() {
        Path home = Path.of(Optional.ofNullable(System.getenv("ZOOKEEPER_HOME")).orElse(""));
        for (Path release : home.equals(Path.of("")) ? List.of(FETCHED) : List.of(home, FETCHED)) {
            if (hasServer(release.resolve("lib"))) {
                // conf holds the logging configuration, without which ZooKeeper logs everything
                Path root = release.toAbsolutePath();
                return root.resolve("conf") + ":" + root.resolve("lib") + "/*";
            }
        }
        // the manifest of Debian's jar lists its dependencies, but no logging backend
        return Files.isRegularFile(DEBIAN_JAR) ? DEBIAN_JAR + ":" + DEBIAN_JAR.resolveSibling("slf4j-simple.jar") : "";
    }

    private static boolean hasServer(Path libraries) {
        if (!Files.isDirectory(libraries)) {
            return false;
        }
        try (Stream<Path> files = Files.list(libraries)) {
            return files.anyMatch(file -> file.getFileName().toString().matches("zookeeper-\\d.*\\.jar"));
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * The value after this label in the output of the four-letter command srvr, or "" while the server is not ready.
     */
    private static String report(Endpoint endpoint, String label) {
        try (var socket = new Socket(endpoint.host(), endpoint.port())) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            return answer.lines()
                    .filter(line -> line.startsWith(label))
                    .map(line -> line.substring(label.length()).strip())
                    .findFirst()
                    .orElse("");
        } catch (IOException e) {
            return "";
        }
    }
}

package io.holdfast.bench;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Three ZooKeeper servers with the default heap size and settings, with which ZooKeeper syncs its log before
 * acknowledging. They run from the class path of the benchmark.
 */
record ZooKeeper() implements Contender {

    private static final int NODES = 3;
    private static final int READY_SECONDS = 60;
    private static final int TIMEOUT_MILLIS = 2_000;

    @Override
    public String name() {
        return "zookeeper";
    }

    @Override
    public Cluster start(Nodes nodes) throws IOException, InterruptedException {
        int[] ports = nodes.freePorts(3 * NODES);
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
                System.getProperty("java.class.path"),
                "org.apache.zookeeper.server.quorum.QuorumPeerMain",
                configuration.toAbsolutePath().toString());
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

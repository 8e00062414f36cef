package io.holdfast.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/**
 * Nodes of a packaged jar of Holdfast, with default settings.
 *
 * @param name the name in the results
 */
record HoldfastServer(String name, Path jar, List<String> javaOptions) implements Contender {

    /** The name of the system whose results are divided by those of the others. */
    static final String NAME = "holdfast";

    private static final int READY_SECONDS = 400;
    private static final int LEADER_ATTEMPTS_MAX = 100;

    /** With the default of {@code ./holdfast up}, which {@code HOLDFAST_DATA_GROUPS} and the Java options override. */
    HoldfastServer withOneDataGroup() {
        var options = new ArrayList<>(javaOptions);
        options.addFirst("-Dholdfast.data-groups=" + System.getenv().getOrDefault("HOLDFAST_DATA_GROUPS", "1"));
        return new HoldfastServer(name, jar, options);
    }

    @Override
    public Cluster start(Nodes nodes) throws IOException, InterruptedException {
        int size = nodes.size();
        int[] ports = nodes.freePorts(2 * size);
        var members = new ArrayList<String>();
        var endpoints = new ArrayList<Endpoint>();
        for (int n = 0; n < size; n++) {
            endpoints.add(Endpoint.loopback(ports[n]));
            members.add("n%d/127.0.0.1:%d/http://127.0.0.1:%d".formatted(n + 1, ports[size + n], ports[n]));
        }
        var runnable = extractJar(nodes.directory().resolve("app"));
        for (int n = 0; n < size; n++) {
            nodes.start("n" + (n + 1), command(nodes, runnable, n + 1, ports[n], String.join(",", members)));
        }
        for (Endpoint endpoint : endpoints) {
            awaitReady(nodes, endpoint);
        }
        return new Cluster(version(), nodes.pids(), endpoints);
    }

    /** Returns the jar to run. A baseline that contains other jars is extracted, so that its loader is not measured. */
    private Path extractJar(Path directory) throws IOException, InterruptedException {
        try (var file = new JarFile(jar.toFile())) {
            if (file.getEntry("BOOT-INF/") == null) {
                return jar;
            }
        }
        var process = new ProcessBuilder(
                        Programs.java(),
                        "-Djarmode=tools",
                        "-jar",
                        jar.toString(),
                        "extract",
                        "--destination",
                        directory.toString())
                .inheritIO()
                .start();
        if (process.waitFor() != 0) {
            throw new IOException(jar + " could not be extracted into " + directory);
        }
        return directory.resolve(jar.getFileName());
    }

    private List<String> command(Nodes nodes, Path runnable, int node, int port, String members) throws IOException {
        // The image and the packages limit the arenas too, which affects the resident memory.
        var command = new ArrayList<>(List.of("env", "MALLOC_ARENA_MAX=2", Programs.java()));
        command.addAll(javaOptions);
        command.add("-jar");
        command.add(runnable.toAbsolutePath().toString());
        command.add("--server.address=127.0.0.1");
        command.add("--server.port=" + port);
        command.add("--holdfast.node.id=n" + node);
        command.add("--holdfast.node.data-dir="
                + nodes.directoryOf("n" + node).resolve("data").toAbsolutePath());
        command.add("--holdfast.cluster.name=bench");
        command.add("--holdfast.cluster.members=" + members);
        return command;
    }

    static void awaitReady(Nodes nodes, Endpoint node) throws IOException, InterruptedException {
        nodes.awaitSuccess(
                "Holdfast at " + node.authority(), READY_SECONDS, () -> Http.get(node, "/actuator/health/readiness"));
    }

    /** The leader of the coordination group, as the first of the nodes knows it. */
    static Endpoint leader(List<Endpoint> nodes) throws IOException {
        for (int attempt = 0; attempt < LEADER_ATTEMPTS_MAX; attempt++) {
            var cluster = Http.get(nodes.getFirst(), "/api/v1/cluster");
            for (var member : cluster.path("nodes")) {
                if (member.path("node").equals(cluster.path("leader"))) {
                    return Endpoint.of(member.path("client").asString());
                }
            }
            Http.pause();
        }
        throw new IOException(nodes.getFirst().authority() + " knows no leader");
    }

    private String version() throws IOException {
        try (var file = new JarFile(jar.toFile())) {
            Optional<Manifest> manifest = Optional.ofNullable(file.getManifest());
            return manifest.map(it -> it.getMainAttributes().getValue("Implementation-Version"))
                    .orElse("unnamed version");
        }
    }
}

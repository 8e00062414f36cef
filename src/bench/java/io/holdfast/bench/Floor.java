package io.holdfast.bench;

import io.holdfast.testing.Ports;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Runs Holdfast's client against a {@link FloorServer} in a separate process, to find the highest throughput that the
 * client can measure.
 */
record Floor(int ttlSeconds) implements Contender {

    private static final int READY_SECONDS = 30;
    private static final int TIMEOUT_MILLIS = 2_000;

    @Override
    public String name() {
        return "floor";
    }

    @Override
    public String cycle() {
        return "DOES NOTHING: one process that answers Holdfast's requests with constant bytes. What no HTTP server can "
                + "exceed under this client on this machine.";
    }

    @Override
    public boolean consensus() {
        return false;
    }

    @Override
    public Optional<String> missing() {
        return Optional.empty();
    }

    @Override
    public Cluster start(Nodes nodes) throws IOException, InterruptedException {
        int port = Ports.free();
        var endpoint = Endpoint.loopback(port);
        nodes.start(
                "floor",
                List.of(
                        Programs.java(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-cp",
                        ownClassPath(),
                        FloorServer.class.getName(),
                        Integer.toString(port)));
        nodes.await(
                "the do-nothing server",
                READY_SECONDS,
                () -> HttpConnection.statusOf(endpoint, "/api/v1/cluster", TIMEOUT_MILLIS) == 200);
        return new Cluster(
                "raw sockets", nodes.pids(), lock -> new HoldfastClient(List.of(endpoint), lock, ttlSeconds, false));
    }

    /** The class path of this program with absolute entries, because the server runs in another directory. */
    private static String ownClassPath() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator));
    }
}

package io.holdfast.bench;

import io.holdfast.testing.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Three NATS servers with JetStream. With its default settings, JetStream confirms writes without syncing them. */
record Nats() implements Contender {

    static final int NODES = 3;

    private static final int READY_SECONDS = 60;
    private static final int PROBE_MILLIS = 2_000;
    /** Debian installs the server outside the PATH of ordinary users. */
    private static final Path DEBIAN_PROGRAM = Path.of("/usr/sbin/nats-server");

    @Override
    public String name() {
        return "nats";
    }

    @Override
    public String cycle() {
        return "a JetStream work queue in files with three replicas, a pull consumer, explicit acks. A send is "
                + "confirmed when a majority has it, but NATS DOES NOT SYNC each write; an ack gets no answer.";
    }

    @Override
    public boolean consensus() {
        return true;
    }

    @Override
    public boolean runsOnJvm() {
        return false;
    }

    @Override
    public Optional<String> missing() {
        return program().isPresent() ? Optional.empty() : Optional.of("no nats-server: apt-get install nats-server");
    }

    private static Optional<Path> program() {
        return Programs.onPath("nats-server")
                .or(() -> Optional.of(DEBIAN_PROGRAM).filter(Files::isExecutable));
    }

    @Override
    public Cluster start(Nodes nodes) throws IOException, InterruptedException {
        var endpoints =
                Arrays.stream(Ports.free(NODES)).mapToObj(Endpoint::loopback).toList();
        var routes = Arrays.stream(Ports.free(NODES))
                .mapToObj(port -> "nats://127.0.0.1:" + port)
                .toList();
        for (int n = 0; n < NODES; n++) {
            var name = "n" + (n + 1);
            nodes.start(
                    name,
                    List.of(
                            program().orElseThrow().toString(),
                            "--name=" + name,
                            "--addr=127.0.0.1",
                            "--port=" + endpoints.get(n).port(),
                            "--jetstream",
                            "--store_dir=" + nodes.directoryOf(name).toAbsolutePath(),
                            "--cluster_name=bench",
                            "--cluster=" + routes.get(n),
                            "--routes=" + String.join(",", routes)));
        }
        nodes.awaitSuccess("a stream with three replicas", READY_SECONDS, () -> {
            try (var probe = new NatsClient(new TcpConnection(endpoints.getFirst(), PROBE_MILLIS), "probe", 1)) {
                probe.create();
            }
        });
        try (var probe = new NatsClient(endpoints.getFirst(), "probe", 1)) {
            probe.delete();
            return new Cluster(probe.version(), nodes.pids(), endpoints);
        }
    }
}

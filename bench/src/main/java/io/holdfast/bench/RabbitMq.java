package io.holdfast.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Nodes of RabbitMQ without plugins, with an Erlang port mapper and a cookie of their own. */
record RabbitMq() implements Contender {

    private static final int READY_SECONDS = 120;
    /** Not from the PATH, where the script of a distribution switches to the service's user and directories. */
    private static final Path SCRIPT = Path.of("target/tools/bench/bin/rabbitmq-server");

    @Override
    public String name() {
        return "rabbitmq";
    }

    @Override
    public boolean runsOnJvm() {
        return false;
    }

    @Override
    public Optional<String> missing() {
        return Files.isExecutable(SCRIPT) ? Optional.empty() : Optional.of("no rabbitmq-server: run bench/prepare");
    }

    @Override
    public Cluster start(Nodes nodes) throws IOException, InterruptedException {
        int mapperPort = nodes.freePort();
        nodes.start("epmd", List.of("epmd", "-address", "127.0.0.1", "-port", Integer.toString(mapperPort)));
        var endpoints = new ArrayList<Endpoint>();
        // start sequentially: nodes that start together may each form their own cluster
        for (int n = 1; n <= nodes.size(); n++) {
            var endpoint = Endpoint.loopback(nodes.freePort());
            endpoints.add(endpoint);
            nodes.start("n" + n, command(nodes, n, endpoint, mapperPort));
            nodes.awaitSuccess(
                    "RabbitMQ at " + endpoint.authority(),
                    READY_SECONDS,
                    () -> connect(List.of(endpoint)).close());
        }
        try (var driver = connect(endpoints)) {
            return new Cluster(driver.probe(), nodes.pids(), endpoints);
        }
    }

    private static RabbitMqDriver connect(List<Endpoint> endpoints) throws IOException {
        return new RabbitMqDriver(new Driver.Settings(endpoints, 0));
    }

    private static List<String> command(Nodes nodes, int node, Endpoint endpoint, int mapperPort) throws IOException {
        Path directory = nodes.directoryOf("n" + node).toAbsolutePath();
        var settings = """
                listeners.tcp.default = %s
                channel_max = 0
                log.console.level = error
                cluster_formation.peer_discovery_backend = classic_config
                cluster_formation.classic_config.nodes.1 = n1@localhost
                """.formatted(endpoint.authority());
        return List.of(
                "env",
                "HOME=" + nodes.directory().toAbsolutePath(),
                "ERL_EPMD_ADDRESS=127.0.0.1",
                "ERL_EPMD_PORT=" + mapperPort,
                "ERL_FLAGS=-start_epmd false -kernel inet_dist_use_interface {127,0,0,1}",
                // not in ERL_FLAGS, because the peer discovery of RabbitMQ 4 starts a VM that must read its input
                "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=-noinput",
                // makes the script exec the server, so that the measured CPU time is the server's
                "RABBITMQ_ALLOW_INPUT=true",
                "RABBITMQ_NODENAME=n" + node + "@localhost",
                "RABBITMQ_DIST_PORT=" + nodes.freePort(),
                "RABBITMQ_MNESIA_BASE=" + directory.resolve("data"),
                "RABBITMQ_LOG_BASE=" + directory,
                "RABBITMQ_LOGS=-",
                "RABBITMQ_CONF_ENV_FILE=" + directory.resolve("none.conf"),
                "RABBITMQ_ADVANCED_CONFIG_FILE=" + directory.resolve("none.config"),
                "RABBITMQ_CONFIG_FILE=" + Files.writeString(directory.resolve("rabbitmq.conf"), settings),
                "RABBITMQ_ENABLED_PLUGINS_FILE=" + Files.writeString(directory.resolve("plugins"), "[].\n"),
                SCRIPT.toAbsolutePath().toString());
    }
}

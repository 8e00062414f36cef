package io.holdfast.harness;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.PortBinding;
import com.github.dockerjava.api.model.Ports.Binding;
import io.holdfast.fixture.Tool;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.lifecycle.Startables;

/**
 * A cluster of containers and a Redis, with fault injection. Nodes reach each other and Redis over a private network.
 * Clients use loopback ports on a second network, so they can still reach a node that is partitioned from its peers.
 */
public final class ContainerCluster implements AutoCloseable {

    private static final String BUILT_IMAGE = "holdfast-tested";
    private static final String REDIS = "redis:8-alpine";
    private static final Path FAILURES = Path.of("target", "process-failures", "containers");
    private static final String CLIENTS_NETWORK = "bridge";
    private static final int HTTP = 8080;
    private static final int STOP_SECONDS = 60;
    /** The length of a container's short id, which is its host name. */
    private static final int SHORT_ID = 12;

    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(20);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(4);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final DockerClient docker = DockerClientFactory.lazyClient();
    private final Network peers = Network.newNetwork();
    private final Map<String, Integer> ports = new LinkedHashMap<>();
    private final Map<String, GenericContainer<?>> nodes = new LinkedHashMap<>();
    private final GenericContainer<?> redis;
    private final String image;
    private final String founders;
    private final HttpApi looks = new HttpApi(this::url, PROBE_TIMEOUT);

    private ContainerCluster(String image, int size) {
        this.image = image;
        redis = new GenericContainer<>(REDIS)
                .withNetwork(peers)
                .withNetworkAliases("redis")
                .waitingFor(Wait.forLogMessage(".*Ready to accept connections.*", 1));
        IntStream.rangeClosed(1, size).forEach(number -> ports.put("n" + number, Ports.free()));
        founders = ports.entrySet().stream()
                .map(it ->
                        "%1$s/%1$s:7080/http://127.0.0.1:%2$d|http://%1$s:8080".formatted(it.getKey(), it.getValue()))
                .collect(Collectors.joining(","));
        ports.forEach((name, port) ->
                nodes.put(name, node(port).withNetworkAliases(name).withEnv("HOLDFAST_NODE_ID", name)));
    }

    /**
     * Starts all nodes and waits until they are ready. Uses the image in {@code -Dholdfast.image}, or builds the
     * Dockerfile.
     */
    public static ContainerCluster open(int size) {
        var cluster = new ContainerCluster(image(), size);
        try {
            cluster.redis.start();
            Startables.deepStart(cluster.nodes.values()).join();
            cluster.nodes.values().forEach(cluster::publish);
            cluster.awaitReady();
            return cluster;
        } catch (RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    /** Builds with the command line: Testcontainers would take the Dockerfile's stage names for images to pull. */
    private static String image() {
        var given = System.getProperty("holdfast.image", "");
        if (!given.isEmpty()) {
            return given;
        }
        new Tool("docker").run(BUILD_TIMEOUT, "build", "--tag", BUILT_IMAGE, ".");
        return BUILT_IMAGE;
    }

    /** Starts additional nodes concurrently, configured only with the founding members; returns their names. */
    public List<String> join(int number) {
        Map<GenericContainer<?>, Integer> newcomers = new LinkedHashMap<>();
        for (int i = 0; i < number; i++) {
            int port = Ports.free();
            newcomers.put(node(port), port);
        }
        Startables.deepStart(newcomers.keySet()).join();
        List<String> names = new ArrayList<>();
        newcomers.forEach((container, port) -> {
            var name = container.getContainerId().substring(0, SHORT_ID);
            names.add(name);
            ports.put(name, port);
            nodes.put(name, container);
            publish(container);
        });
        return names;
    }

    /** Removes the container and its volume. */
    public void discard(String node) {
        stop(node);
        nodes.remove(node).stop();
        ports.remove(node);
    }

    private GenericContainer<?> node(int port) {
        return new GenericContainer<>(image)
                .withNetwork(peers)
                .withEnv("HOLDFAST_CLUSTER_MEMBERS", founders)
                // Clients reach a joining node through its published port, not its advertised name.
                .withEnv("HOLDFAST_ROUTING", "forward")
                .withEnv("HOLDFAST_SECURITY_TRUSTED_NETWORK", "true")
                .withEnv("HOLDFAST_MIRROR_QUEUES", "true")
                .withEnv("HOLDFAST_CACHE_REDIS_ENABLED", "true")
                .withEnv("SPRING_DATA_REDIS_HOST", "redis")
                .withEnv("HOLDFAST_JAVA_OPTS", "-Xmx384m -XX:TieredStopAtLevel=1")
                .withTmpFs(Map.of("/tmp", "exec"))
                .withExposedPorts(HTTP)
                .withCreateContainerCmdModifier(create -> Objects.requireNonNull(create.getHostConfig())
                        .withReadonlyRootfs(true)
                        .withPortBindings(
                                new PortBinding(Binding.bindIpAndPort("127.0.0.1", port), new ExposedPort(HTTP))))
                .waitingFor(Wait.forHealthcheck())
                .withStartupTimeout(START_TIMEOUT);
    }

    private void publish(GenericContainer<?> node) {
        docker.connectToNetworkCmd()
                .withContainerId(node.getContainerId())
                .withNetworkId(CLIENTS_NETWORK)
                .exec();
    }

    public List<String> names() {
        return List.copyOf(nodes.keySet());
    }

    public URI url(String node) {
        return URI.create("http://127.0.0.1:" + ports.get(node));
    }

    public HttpApi looks() {
        return looks;
    }

    /** The Redis keys that match the pattern. */
    public List<String> storedKeys(String pattern) {
        try {
            var told = redis.execInContainer("redis-cli", "--scan", "--pattern", pattern);
            return told.getStdout().lines().filter(line -> !line.isBlank()).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Sends SIGKILL. */
    public void kill(String node) {
        docker.killContainerCmd(id(node)).exec();
    }

    /** Sends SIGTERM, and allows the image's grace period. */
    public void stop(String node) {
        docker.stopContainerCmd(id(node)).withTimeout(STOP_SECONDS).exec();
    }

    public void start(String node) {
        docker.startContainerCmd(id(node)).exec();
    }

    public void pause(String node) {
        docker.pauseContainerCmd(id(node)).exec();
    }

    public void resume(String node) {
        docker.unpauseContainerCmd(id(node)).exec();
    }

    /** Cuts a node off from its peers and from Redis; clients still reach it. */
    public void disconnect(String node) {
        docker.disconnectFromNetworkCmd()
                .withContainerId(id(node))
                .withNetworkId(peers.getId())
                .exec();
    }

    public void connect(String node) {
        docker.connectToNetworkCmd()
                .withContainerId(id(node))
                .withNetworkId(peers.getId())
                .withContainerNetwork(new ContainerNetwork().withAliases(node))
                .exec();
    }

    public void awaitReady() {
        names().forEach(this::awaitReady);
    }

    void awaitReady(String node) {
        Eventually.until(
                START_TIMEOUT,
                node + " to be ready",
                () -> looks.get(node, "/actuator/health/readiness"),
                reply -> reply instanceof Answered answered && answered.status() == 200);
    }

    /** The leader according to this node; empty if it knows none. */
    public String leaderAsSeenBy(String node) {
        return looks.get(node, "/api/v1/cluster") instanceof Answered answered
                ? answered.body().path("leader").asString("")
                : "";
    }

    public String awaitLeader() {
        return awaitLeaderOtherThan("");
    }

    /** Queries all nodes except this one, which may still consider itself the leader. */
    public String awaitLeaderOtherThan(String old) {
        var others = names().stream().filter(name -> !name.equals(old)).toList();
        return Eventually.until(
                START_TIMEOUT,
                "a leader other than " + old,
                () -> leaderAsSeenBy(others.getFirst()),
                leader -> !leader.isEmpty() && !leader.equals(old));
    }

    /** Saves the nodes' logs for failure analysis. */
    public void keepLogs(String failure) {
        var directory = FAILURES.resolve(failure);
        try {
            Files.createDirectories(directory);
            for (var node : nodes.entrySet()) {
                Files.writeString(
                        directory.resolve(node.getKey() + ".log"),
                        node.getValue().getLogs());
            }
            System.err.println("logs of the containers are in " + directory.toAbsolutePath());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String id(String node) {
        return nodes.get(node).getContainerId();
    }

    @Override
    public void close() {
        looks.close();
        nodes.values().forEach(GenericContainer::stop);
        redis.stop();
        peers.close();
    }
}

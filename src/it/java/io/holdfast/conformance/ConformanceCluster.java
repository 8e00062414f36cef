package io.holdfast.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.ClientAccess;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply;
import io.holdfast.harness.RetryingClient;
import io.holdfast.testing.Authority;
import io.holdfast.testing.Eventually;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/** Up to three nodes that require authentication. Clients get a key with the role that an application would have. */
final class ConformanceCluster implements AutoCloseable {

    static final List<String> NODES = List.of("n1", "n2", "n3");

    private static final String ADMIN_KEY = "hf_00000000000000cc_" + "A".repeat(43);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    private final List<String> members;
    private final Path directory;
    private final ProcessCluster nodes;
    private final Map<String, Authority> authorities = new ConcurrentHashMap<>();
    private final Map<String, String> keys = new HashMap<>();
    private HttpApi api;

    ConformanceCluster(Path directory) {
        this(directory, "conformance", 1);
    }

    ConformanceCluster(Path directory, String name, int dataGroups) {
        this(directory, name, dataGroups, NODES.size());
    }

    ConformanceCluster(Path directory, String name, int dataGroups, int size) {
        members = NODES.subList(0, size);
        this.directory = directory;
        nodes = ProcessCluster.withoutRelays(ClusterPlan.of(name, size)
                .with("holdfast.data-groups", dataGroups)
                .with("holdfast.raft.election-timeout-min", "1500ms")
                .with("holdfast.raft.election-timeout-max", "3s")
                .with("holdfast.security.authentication", "required")
                .with("holdfast.security.cluster-secret", "c".repeat(64))
                .with("holdfast.security.admin-key", ADMIN_KEY));
        api = connect(ADMIN_KEY);
    }

    private HttpApi connect(String key) {
        return new HttpApi(nodes::url, AdapterProcess.TIMEOUT, new ClientAccess(null, key));
    }

    void start() {
        members.forEach(nodes::start);
        members.forEach(this::awaitReady);
        // This succeeds once the admin key exists and the nodes have agreed on their feature level.
        Eventually.until(
                START_TIMEOUT,
                "the latest features",
                () -> send("PUT", "caches/ready", Map.of("eviction", "none")),
                reply -> reply.status() < 300);
        // Only a session's principal may end it, so the runner shares that of the clients.
        for (var role : List.of("writer", "admin")) {
            keys.put(role, createKey("client", role));
        }
        api.close();
        api = connect(key("admin"));
    }

    /** A node refuses copies to all clients of a principal if several have delayed writes, so each needs its own. */
    String createKey(String principal, String role) {
        return require("POST", "keys", Map.of("principal", principal, "role", role))
                .required("token")
                .asString();
    }

    private void awaitReady(String node) {
        Eventually.until(
                START_TIMEOUT,
                node + " to be ready",
                () -> {
                    assertThat(nodes.isRunning(node)).as(() -> nodes.logs(node)).isTrue();
                    return api.get(node, "/readyz");
                },
                reply -> reply instanceof Reply.Answered answered && answered.status() == 200);
    }

    /** Returns the node that a resource names as its leader, once it has one. */
    String leader(String path, String pointer) {
        return Eventually.until(
                START_TIMEOUT,
                "a leader",
                () -> require("GET", path, Map.of()).at(pointer).asString(""),
                NODES::contains);
    }

    void kill(String node) {
        nodes.killIfRunning(node);
    }

    /** Restarts the node as a process if it is embedded. */
    void makePausable(String node) {
        nodes.requireProcess(node);
    }

    void whilePaused(String node, Runnable work) {
        nodes.pause(node);
        try {
            work.run();
        } finally {
            nodes.resume(node);
        }
    }

    /** Kills a node, and waits until it serves a write and a read again. */
    void crash(String node) {
        kill(node);
        nodes.start(node);
        awaitReady(node);
        var entry = "/api/v1/caches/ready/entries/" + node;
        var key = UUID.randomUUID().toString();
        Eventually.until(
                START_TIMEOUT,
                node + " to serve again",
                () -> List.of(api.put(node, entry, Map.of(), key), api.get(node, entry)),
                replies -> replies.stream()
                        .allMatch(reply -> reply instanceof Reply.Answered answered && answered.status() < 300));
    }

    Path directory() {
        return directory;
    }

    List<URI> urls() {
        return members.stream().map(nodes::url).toList();
    }

    /** Returns the targets of three proxies. A smaller cluster has several proxies for a node. */
    List<URI> proxyTargets() {
        return IntStream.range(0, NODES.size())
                .mapToObj(proxy -> nodes.url(members.get(proxy % members.size())))
                .toList();
    }

    /** Returns the variables with which a client connects directly. */
    Map<String, String> environment() {
        return Map.of(
                "HOLDFAST_URL",
                urls().stream().map(URI::toString).collect(Collectors.joining(",")),
                "HOLDFAST_KEY",
                key("writer"));
    }

    String key(String role) {
        return keys.get(role);
    }

    Authority authority(String name) {
        return authorities.computeIfAbsent(name, _ -> Authority.of(directory.resolve(name), "proxy,127.0.0.1"));
    }

    JsonNode require(String method, String path, Map<String, ?> body) {
        var reply = send(method, path, body);
        assertThat(reply.status()).as("%s %s: %s", method, path, reply).isLessThan(300);
        return reply.body();
    }

    /** Sends a request as the administrator, until a node gives a definite response. */
    Reply.Answered send(String method, String path, Map<String, ?> body) {
        var key = UUID.randomUUID().toString();
        var target = "/api/v1/" + path;
        return new RetryingClient.Failover(members, 0)
                .require(START_TIMEOUT, method + " " + path, node -> switch (method) {
                    case "GET" -> api.get(node, target);
                    case "PUT" -> api.put(node, target, body, key);
                    case "POST" -> api.post(node, target, body, key);
                    case "DELETE" -> api.delete(node, target, key);
                    default -> throw new IllegalArgumentException("unsupported method " + method);
                });
    }

    @Override
    public void close() {
        api.close();
        nodes.close();
    }
}

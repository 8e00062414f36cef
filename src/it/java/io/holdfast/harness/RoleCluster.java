package io.holdfast.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.Reply.Answered;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Adds data and edge nodes to a cluster of processes, and sends requests that must eventually succeed. */
public final class RoleCluster implements AutoCloseable {

    public static final Duration TIMEOUT = Duration.ofMinutes(4);
    public static final String API = "/api/v1";

    private final ProcessCluster cluster;
    private final HttpApi http;

    public RoleCluster(ProcessCluster cluster, ClientAccess access) {
        this.cluster = cluster;
        this.http = new HttpApi(cluster::url, Duration.ofSeconds(15), access);
    }

    /** Only the founders vote. The election timeout allows for many nodes on few cores. */
    public static ClusterPlan plan(String name, int voters) {
        return ClusterPlan.of(name, voters)
                .with("holdfast.cluster.voters", voters)
                .with("holdfast.raft.election-timeout-min", "1500ms")
                .with("holdfast.raft.election-timeout-max", "3s");
    }

    public HttpApi http() {
        return http;
    }

    public void join(String node, String role) {
        cluster.configure(node, "holdfast.node.role", role);
        cluster.join(node);
    }

    public void remove(String node) {
        succeed(key -> http.delete("n1", API + "/cluster/nodes/" + node, key));
        Eventually.until(TIMEOUT, node + " to be removed", () -> standings("n1").get(node), "REMOVED"::equals);
    }

    public Map<String, String> standings(String node) {
        return get(node, "/cluster")
                .path("nodes")
                .valueStream()
                .collect(Collectors.toMap(
                        one -> one.path("node").asString(),
                        one -> one.path("standing").asString()));
    }

    /** Waits until no group is moving, and the replicas are spread evenly over this many nodes. */
    public void awaitBalance(int nodes) {
        Eventually.until(
                TIMEOUT,
                "replicas on " + nodes + " nodes",
                () -> get("n1", "/cluster").path("groups"),
                groups -> {
                    var counts = groups.valueStream()
                            .skip(1)
                            .flatMap(group -> group.path("nodes").valueStream())
                            .collect(Collectors.groupingBy(JsonNode::asString, Collectors.counting()))
                            .values();
                    return groups.valueStream()
                                    .skip(1)
                                    .allMatch(group -> group.path("nodes").equals(group.path("allotted")))
                            && counts.size() == nodes
                            && Collections.max(counts) - Collections.min(counts) <= 1;
                });
    }

    public JsonNode get(String node, String path) {
        return succeed(_ -> http.get(node, API + path));
    }

    public JsonNode put(String node, String path, Map<String, ?> body) {
        return succeed(key -> http.put(node, API + path, body, key));
    }

    public JsonNode post(String node, String path, Map<String, ?> body) {
        return succeed(key -> http.post(node, API + path, body, key));
    }

    /** Repeats the request with one idempotency key until its outcome is known. */
    public static Answered answer(Function<String, Reply> request) {
        var key = UUID.randomUUID().toString();
        return (Answered)
                Eventually.until(TIMEOUT, "a definite response", () -> request.apply(key), Answered.class::isInstance);
    }

    public static JsonNode succeed(Function<String, Reply> request) {
        var answer = answer(request);
        assertThat(answer.status()).as("%s", answer).isBetween(200, 299);
        return answer.body();
    }

    @Override
    public void close() {
        http.close();
    }
}

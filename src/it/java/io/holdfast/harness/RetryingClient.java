package io.holdfast.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Eventually;
import io.holdfast.workload.RequestSender;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/** Retries each request on the nodes of a cluster until it gets a response, and asserts that it succeeded. */
public final class RetryingClient implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final HttpApi http;

    public RetryingClient(ProcessCluster cluster) {
        this.http = new HttpApi(cluster::url, Duration.ofSeconds(20));
    }

    /** The underlying client, which does not retry. */
    public HttpApi once() {
        return http;
    }

    public JsonNode get(String node, String path) {
        return success(node, path, _ -> http.get(node, "/api/v1" + path));
    }

    public JsonNode put(String node, String path, Map<String, ?> body) {
        var key = UUID.randomUUID().toString();
        return success(node, path, _ -> http.put(node, "/api/v1" + path, body, key));
    }

    public JsonNode post(String node, String path, Map<String, ?> body) {
        var key = UUID.randomUUID().toString();
        return success(node, path, _ -> http.post(node, "/api/v1" + path, body, key));
    }

    public JsonNode delete(String node, String path) {
        var key = UUID.randomUUID().toString();
        return success(node, path, _ -> http.delete(node, "/api/v1" + path, key));
    }

    /** The verification verdicts for all replicas, as reported by this node. */
    List<String> verdicts(String node) {
        return get(node, "/cluster")
                .path("groups")
                .valueStream()
                .flatMap(group -> group.path("replicas").valueStream())
                .map(replica -> replica.path("verdict").asString())
                .toList();
    }

    /** Waits until this node reports that all replicas match. */
    public void awaitMatching(String node) {
        Eventually.until(
                TIMEOUT,
                "all replicas to match",
                () -> verdicts(node),
                all -> Set.copyOf(all).equals(Set.of("MATCHING")));
    }

    private static JsonNode success(String node, String path, Function<String, Reply> attempt) {
        var answered = new RequestSender(List.of(node), 0).require(TIMEOUT, path, attempt);
        assertThat(answered.status()).as("%s: %s", path, answered).isBetween(200, 299);
        return answered.body();
    }

    @Override
    public void close() {
        http.close();
    }
}

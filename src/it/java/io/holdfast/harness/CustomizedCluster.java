package io.holdfast.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.FeatureBound;
import io.holdfast.placement.Placement;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.web.Http;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Three nodes with authentication and with common settings of Spring Boot. Each treats the headers of a proxy differently. */
public final class CustomizedCluster {

    public static final String CONTEXT_PATH = "/hf";
    public static final String ADMIN_KEY = "hf_00000000000000bb_" + "A".repeat(43);

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final ProcessCluster nodes;
    private final Map<String, Integer> managementPorts = new HashMap<>();
    private final Map<String, Http> clients = new HashMap<>();

    /** @param owner closes the cluster */
    public CustomizedCluster(FailureArtifacts owner) {
        nodes = owner.of(ProcessCluster.withoutRelays(ClusterPlan.of("customized", 3)
                .with("holdfast.raft.election-timeout-min", "3s")
                .with("holdfast.raft.election-timeout-max", "4s")
                .with("holdfast.raft.read-timeout", "6s")
                .with("holdfast.leader-wait", "8s")
                .with("holdfast.security.authentication", "required")
                .with("holdfast.security.cluster-secret", "b".repeat(64))
                .with("holdfast.security.admin-key", ADMIN_KEY)
                .with("server.servlet.context-path", CONTEXT_PATH)
                .with("server.compression.enabled", true)
                .with("server.compression.min-response-size", "1B")
                .with("management.server.address", "127.0.0.1")
                .with("management.endpoints.web.base-path", "/manage")
                .with("spring.main.lazy-initialization", true)
                .with("spring.main.cloud-platform", "kubernetes")
                .with("spring.jackson.serialization.indent-output", true)
                .with("springdoc.api-docs.path", "/spec")
                .with("springdoc.swagger-ui.path", "/help/ui")));
        nodes.configure("n2", "server.request.header.forwarded.strategy", "framework");
        nodes.configure("n3", "server.forward-headers-strategy", "native");
        for (var node : nodes.names()) {
            clients.put(node, new Http(nodes.url(node).getPort()));
            managementPorts.put(node, Ports.free());
            nodes.configure(
                    node, "management.server.port", managementPorts.get(node).toString());
            nodes.start(node);
        }
        awaitStable();
    }

    /** Waits until all nodes are ready, use all features, and know that each data group has its preferred leader. */
    public void awaitStable() {
        var preferred = Placement.onAll(3, nodes.names()).leaders();
        try (var api = new HttpApi(nodes::url, Duration.ofSeconds(10), ClientAccess.OPEN.with(ADMIN_KEY))) {
            for (var node : nodes.names()) {
                Eventually.until(
                        TIMEOUT,
                        node + " to know the leaders",
                        () -> api.get(node, CONTEXT_PATH + "/api/v1/cluster"),
                        reply -> reply instanceof Reply.Answered view
                                && view.body().path("featureLevel").asInt(0) == FeatureBound.CURRENT
                                && dataLeaders(view.body()).equals(preferred));
                Eventually.until(
                        TIMEOUT,
                        node + " to be ready",
                        () -> api.get(node, CONTEXT_PATH + "/readyz"),
                        reply -> reply instanceof Reply.Answered ready && ready.status() == 200);
            }
        }
    }

    private static List<String> dataLeaders(JsonNode view) {
        return view.path("groups")
                .valueStream()
                .skip(1)
                .map(group -> group.path("leader").asString(""))
                .toList();
    }

    public ProcessCluster nodes() {
        return nodes;
    }

    public String url(String node) {
        return nodes.url(node) + CONTEXT_PATH;
    }

    public String actuatorUrl(String node) {
        return "http://127.0.0.1:" + managementPorts.get(node) + "/manage";
    }

    public String follower() {
        return nodes.namesWithout(send("n1", "GET", "/", "").string("leader")).getFirst();
    }

    /** Sends a request as the administrator, and asserts that it does not fail. */
    public Http.Answer send(String node, String method, String path, String json, String... headers) {
        var http = clients.get(node);
        var answer = http.send(http.request(CONTEXT_PATH + path, headers)
                .header("X-Api-Key", ADMIN_KEY)
                .header("Content-Type", "application/json")
                .method(method, BodyPublishers.ofString(json)));
        assertThat(answer.status())
                .as("%s on %s: %s", path, node, answer.text())
                .isLessThan(400);
        return answer;
    }
}

package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.Links;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RetryingClient;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.ProveOnly;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** A failover among nodes that are far apart. {@link LongLinksTrial} measures the times. */
@Timeout(600)
@ProveOnly
class LongLinksIT {

    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final Duration ROUND_TRIP = Duration.ofMillis(120);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @RegisterExtension
    final FailureArtifacts artifacts = new FailureArtifacts();

    @Test
    void aFrozenLeaderIsReplacedAndReportedAndNoReadIsStale() {
        assumeTrue(Links.supported(), "single links cannot be controlled here");
        var plan = ClusterPlan.of("long-links", 3).asProcesses().with("holdfast.data-groups", 1);
        var cluster =
                artifacts.of(ProcessCluster.open(plan, links -> links.distance(NODES, ROUND_TRIP, Duration.ZERO)));
        try (var api = new RetryingClient(cluster)) {
            assertThat(NODES)
                    .anySatisfy(node -> assertThat(api.get(node, "/cluster")
                                    .at("/links/electionTimeoutMillis")
                                    .asLong())
                            .isGreaterThanOrEqualTo(6 * ROUND_TRIP.toMillis()));
            acquire(api, "n1", "before");
            assertHeldEverywhere(api, "before");

            var frozen = cluster.awaitLeader();
            var since = api.get(frozen, "/events").path("last").asString();
            cluster.pause(frozen);
            var successor = cluster.awaitLeaderOtherThan(frozen);
            var change = awaitEvent(api, successor, since, "leader.changed", "coordination");
            assertThat(change.path("node").asString()).isIn(cluster.namesWithout(frozen));
            var failure = awaitEvent(api, successor, since, "node.failed", frozen);
            acquire(api, successor, "after");

            cluster.resume(frozen);
            assertHeldEverywhere(api, "after");
            awaitEvent(api, frozen, failure.path("id").asString(), "node.recovered", frozen);
        }
    }

    private static void acquire(RetryingClient api, String node, String lock) {
        api.post(node, "/locks/" + lock + "/acquire", Map.of("owner", "alice", "ttl", "5m"));
    }

    private static void assertHeldEverywhere(RetryingClient api, String lock) {
        NODES.forEach(node -> assertThat(api.get(node, "/locks/" + lock).path("holders"))
                .as(node)
                .hasSize(1));
    }

    private static JsonNode awaitEvent(RetryingClient api, String node, String since, String type, String name) {
        var path = "/events?wait=5s&since=" + since + "&types=" + type + "&prefix=" + name;
        return Eventually.until(TIMEOUT, type, () -> api.get(node, path).at("/events/0"), JsonNode::isObject);
    }
}

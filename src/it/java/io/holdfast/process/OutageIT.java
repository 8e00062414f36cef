package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply;
import io.holdfast.harness.RetryingClient;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the state that clients see after a full cluster outage. */
@Timeout(180)
class OutageIT {

    private static final Duration LATER = Duration.ofSeconds(12);

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    @Test
    void absoluteTimesAndEventFeedsSurviveAFullOutage() throws InterruptedException {
        var cluster =
                ARTIFACTS.of(ProcessCluster.open(ClusterPlan.of("outage", 1).with("holdfast.data-groups", 1)));
        try (var api = new RetryingClient(cluster)) {
            // The node registers in the background. A reader that missed this event would rightly get 410.
            assertThat(api.get("n1", "/events?since=oldest&types=node.enlisted&wait=15s")
                            .path("events"))
                    .isNotEmpty();
            api.put("n1", "/queues/jobs", Map.of());
            api.put("n1", "/caches/tokens", Map.of());
            var due = Instant.now().plus(LATER);
            api.post("n1", "/queues/jobs/messages?deliverAt=" + due, Map.of());
            api.put("n1", "/caches/tokens/entries/one?ttl=" + LATER, Map.of());
            var over = Instant.now().plus(LATER);
            var feeds = Stream.of("/events", "/caches/tokens/events")
                    .map(feed ->
                            feed + "?since=" + api.get("n1", feed).path("last").asString())
                    .toList();

            cluster.stop("n1");
            Thread.sleep(Math.max(0, Duration.between(Instant.now(), over).toMillis()));
            cluster.start("n1");
            cluster.awaitReady();

            var entry = (Reply.Answered) Eventually.until(
                    Duration.ofSeconds(30),
                    "a response",
                    () -> api.once().get("n1", "/api/v1/caches/tokens/entries/one"),
                    Reply.Answered.class::isInstance);
            assertThat(entry.status()).isEqualTo(404);
            assertThat(api.post("n1", "/queues/jobs/receive", Map.of()).path("messages"))
                    .hasSize(1);
            feeds.forEach(feed -> assertThat(api.get("n1", feed).has("events")).isTrue());
        }
    }
}

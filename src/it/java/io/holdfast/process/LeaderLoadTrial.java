package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RetryingClient;
import io.holdfast.placement.LeaderLoads;
import io.holdfast.testing.Eventually;
import io.holdfast.workload.GroupWriters;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Loads two data groups with the same leader, and observes the leaders for two windows of {@link LeaderLoads}. */
@Timeout(1_200)
class LeaderLoadTrial {

    private static final int GROUPS = 6;
    private static final int WRITERS_PER_GROUP = 2;
    private static final Duration INTERVAL = Duration.ofMillis(20);
    private static final Duration WINDOW =
            Duration.ofMillis(LeaderLoads.WINDOW_MILLIS).plusSeconds(30);

    @RegisterExtension
    final FailureArtifacts artifacts = new FailureArtifacts();

    @Test
    void busyGroupsAreSeparatedOnceAndLoseNothing() throws Exception {
        var cluster = artifacts.of(ProcessCluster.open(ClusterPlan.of("leader-load", 3)
                .with("holdfast.data-groups", GROUPS)
                .with("holdfast.verify.interval", "1d")));
        try (var client = new RetryingClient(cluster);
                var writers = new GroupWriters(client, GROUPS, INTERVAL, cluster.names())) {
            // The first leaders are elected at random, and then hand over.
            Thread.sleep(Duration.ofSeconds(30));
            var before = Eventually.until(
                    WINDOW,
                    "two data groups on each node",
                    () -> ofDataGroups(client, "leader"),
                    leaders -> cluster.names().stream().allMatch(node -> Collections.frequency(leaders, node) == 2));
            int first = before.indexOf("n1");
            int second = before.lastIndexOf("n1");
            long start = System.nanoTime();
            for (int writer = 0; writer < WRITERS_PER_GROUP; writer++) {
                writers.startSender(first);
                writers.startSender(second);
            }

            var after = Eventually.until(
                    WINDOW,
                    "the busy groups to have different leaders",
                    () -> ofDataGroups(client, "leader"),
                    leaders -> !leaders.contains("") && !leaders.get(first).equals(leaders.get(second)));
            long movedSeconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
            var terms = ofDataGroups(client, "term");
            Thread.sleep(WINDOW);

            System.out.printf(
                    "leaders %s, after %d s %s; requests per second %s; longest gap %d ms%n",
                    before,
                    movedSeconds,
                    after,
                    client.get("n1", "/cluster/load").path("groups").findValuesAsString("requestsPerSecond"),
                    Collections.max(writers.longestGaps(start)).toMillis());
            assertThat(ofDataGroups(client, "term")).isEqualTo(terms);
            assertThat(client.get("n1", "/events?since=oldest&types=data.balanced")
                            .path("events"))
                    .hasSize(1);
            writers.stopAndVerify();
        }
    }

    private static List<String> ofDataGroups(RetryingClient client, String field) {
        return client.get("n1", "/cluster")
                .path("groups")
                .valueStream()
                .skip(1)
                .map(group -> group.path(field).asString(""))
                .toList();
    }
}

package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RetryingClient;
import io.holdfast.testing.Eventually;
import io.holdfast.workload.GroupWriters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Kills each of three zones of two nodes in turn, and measures how long each group accepts no write. */
@Timeout(900)
class ZoneLossTrial {

    private static final int GROUPS = 6;
    private static final List<List<String>> ZONES =
            List.of(List.of("n1", "n4"), List.of("n2", "n5"), List.of("n3", "n6"));
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final Duration GAP_MAX = Duration.ofSeconds(2);
    private static final Duration OUTAGE = Duration.ofSeconds(5);
    private static final Duration INTERVAL = Duration.ofMillis(100);

    @RegisterExtension
    final FailureArtifacts failureArtifacts = new FailureArtifacts();

    private List<String> survivors = List.of("n1", "n2", "n3");

    @Test
    void everyGroupWritesWithinTwoSecondsAndLosesNothing() throws Exception {
        var cluster = startCluster();
        var gaps = new ArrayList<Duration>();
        try (var client = new RetryingClient(cluster);
                var writers = new GroupWriters(client, GROUPS, INTERVAL, survivors)) {
            awaitSettled(client);
            writers.startSessionOpener();
            IntStream.range(0, GROUPS).forEach(writers::startSender);
            for (var zone : ZONES) {
                gaps.addAll(loseZone(cluster, client, zone, writers));
            }
            writers.stopAndVerify();
        }
        assertThat(gaps).allSatisfy(gap -> assertThat(gap).isLessThan(GAP_MAX));
    }

    /** Each zone is named after its founding node; a data node joins it. */
    private ProcessCluster startCluster() {
        var cluster = failureArtifacts.of(ProcessCluster.open(ClusterPlan.of("zone-loss", ZONES.size())
                .with("holdfast.data-groups", GROUPS)
                .with("holdfast.verify.interval", "1d")
                .with("holdfast.node.zone", "zone-{node}")));
        for (var zone : ZONES) {
            cluster.configure(zone.getLast(), "holdfast.node.zone", "zone-" + zone.getFirst());
            cluster.configure(zone.getLast(), "holdfast.node.role", "data");
            cluster.join(zone.getLast());
        }
        cluster.awaitReady();
        return cluster;
    }

    private List<Duration> loseZone(
            ProcessCluster cluster, RetryingClient client, List<String> zone, GroupWriters writers)
            throws InterruptedException {
        survivors =
                cluster.names().stream().filter(node -> !zone.contains(node)).toList();
        writers.use(survivors);
        awaitSettled(client);
        Eventually.until(
                TIMEOUT,
                "a leader in " + zone,
                () -> leaders(client),
                leaders -> leaders.stream().anyMatch(zone::contains));
        Thread.sleep(OUTAGE);
        var leaders = leaders(client);
        long killed = System.nanoTime();
        zone.forEach(cluster::kill);
        Thread.sleep(OUTAGE);
        var gaps = writers.longestGaps(killed);
        System.out.printf(
                "killed %s; leaders were %s; longest gaps in ms: %s%n",
                zone, leaders, gaps.stream().map(Duration::toMillis).toList());
        writers.awaitService(TIMEOUT);
        cluster.repair();
        writers.use(cluster.names());
        writers.awaitService(TIMEOUT);
        return gaps;
    }

    private List<String> leaders(RetryingClient client) {
        return client.get(survivors.getFirst(), "/cluster")
                .path("groups")
                .valueStream()
                .map(group -> group.path("leader").asString(""))
                .toList();
    }

    private void awaitSettled(RetryingClient client) {
        Eventually.until(
                TIMEOUT,
                "a balanced cluster that survives a zone",
                () -> client.get(survivors.getFirst(), "/cluster"),
                view -> view.at("/survives/summary").asString("").equals("any one zone")
                        && view.at("/rebalancing/remaining").asInt() == 0);
    }
}

package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.placement.HashSlots;
import io.holdfast.placement.SlotTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Kills each of three zones of two nodes in turn, and measures how long each group accepts no write. */
@Timeout(900)
class ZoneLossTrial {

    private static final int GROUPS = 6;
    private static final List<List<String>> ZONES =
            List.of(List.of("n1", "n4"), List.of("n2", "n5"), List.of("n3", "n6"));
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final Duration GAP_MAX = Duration.ofSeconds(2);
    private static final Duration OUTAGE = Duration.ofSeconds(5);
    private static final Duration REST = Duration.ofMillis(100);

    @RegisterExtension
    final FailureArtifacts failureArtifacts = new FailureArtifacts();

    private volatile List<String> survivors = List.of("n1", "n2", "n3");
    private volatile boolean stopping;

    @Test
    void everyGroupWritesWithinTwoSecondsAndLosesNothing() throws Exception {
        var cluster = startCluster();
        var gaps = new ArrayList<Duration>();
        try (var client = new RetryingClient(cluster);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var writers = IntStream.range(-1, GROUPS)
                    .mapToObj(group -> new GroupWriter(client, group))
                    .toList();
            awaitSettled(client);
            var running =
                    writers.stream().map(writer -> threads.submit(writer::run)).toList();
            try {
                for (var zone : ZONES) {
                    gaps.addAll(loseZone(cluster, client, zone, writers));
                }
            } finally {
                stopping = true;
            }
            for (var writer : running) {
                writer.get();
            }
            writers.forEach(GroupWriter::verify);
            System.out.printf(
                    "%d acknowledged writes verified%n",
                    writers.stream().mapToInt(writer -> writer.successes.size()).sum());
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
            ProcessCluster cluster, RetryingClient client, List<String> zone, List<GroupWriter> writers)
            throws InterruptedException {
        cluster.repair();
        survivors =
                cluster.names().stream().filter(node -> !zone.contains(node)).toList();
        awaitSettled(client);
        Await.until(
                TIMEOUT,
                "a leader in " + zone,
                () -> leaders(client),
                leaders -> leaders.stream().anyMatch(zone::contains));
        Thread.sleep(OUTAGE);
        var leaders = leaders(client);
        long killed = System.nanoTime();
        zone.forEach(cluster::kill);
        Thread.sleep(OUTAGE);
        long end = System.nanoTime();
        var gaps = writers.stream()
                .map(writer -> ServiceGap.longest(killed, end, writer.successes).length())
                .toList();
        System.out.printf(
                "killed %s; leaders were %s; longest gaps in ms: %s%n",
                zone, leaders, gaps.stream().map(Duration::toMillis).toList());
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
        Await.until(
                TIMEOUT,
                "a balanced cluster that survives a zone",
                () -> client.get(survivors.getFirst(), "/cluster"),
                view -> view.at("/survives/summary").asString("").equals("any one zone")
                        && view.at("/rebalancing/remaining").asInt() == 0);
    }

    /** Writes to one group through the surviving nodes: it opens sessions, or sends to a queue with a single shard. */
    private final class GroupWriter {

        private final RetryingClient client;
        private final @Nullable String queue;
        private final Collection<Long> successes = new ConcurrentLinkedQueue<>();
        private final List<String> acknowledged = new ArrayList<>();

        /** @param group -1 for the coordination group */
        GroupWriter(RetryingClient client, int group) {
            this.client = client;
            this.queue = group < 0 ? null : "/queues/" + queueIn(group);
            if (queue != null) {
                client.put("n1", queue, Map.of("shards", 1, "visibility", "30m"));
            }
        }

        private static String queueIn(int group) {
            var slots = SlotTable.striped(GROUPS);
            return IntStream.range(0, HashSlots.COUNT)
                    .mapToObj(number -> "q" + number)
                    .filter(name -> slots.group(HashSlots.of(name, 0)) == group)
                    .findFirst()
                    .orElseThrow();
        }

        void run() {
            for (int turn = 0; !stopping; turn++) {
                var nodes = survivors;
                var node = nodes.get(turn % nodes.size());
                if (queue == null) {
                    acknowledged.add(client.post(node, "/sessions", Map.of("name", "s" + turn, "ttl", "30m"))
                            .path("session")
                            .asString());
                } else {
                    client.post(node, queue + "/messages", Map.of("text", "m" + turn));
                    acknowledged.add("m" + turn);
                }
                successes.add(System.nanoTime());
                LockSupport.parkNanos(REST.toNanos());
            }
        }

        void verify() {
            var node = survivors.getFirst();
            if (queue == null) {
                assertThat(acknowledged)
                        .allMatch(session ->
                                client.get(node, "/sessions/" + session).has("session"));
                return;
            }
            var received = Stream.generate(() -> client.post(node, queue + "/receive", Map.of("max", 100))
                            .path("messages"))
                    .takeWhile(messages -> !messages.isEmpty())
                    .flatMap(JsonNode::valueStream)
                    .map(message -> message.at("/body/text").asString());
            assertThat(received).containsExactlyElementsOf(acknowledged);
        }
    }
}

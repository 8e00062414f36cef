package io.holdfast.process;

import static io.holdfast.harness.RoleCluster.API;
import static io.holdfast.harness.RoleCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.ClientAccess;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.harness.RoleCluster;
import io.holdfast.testing.Eventually;
import io.holdfast.workload.MixedLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Measures the capacity that data nodes add, and moves groups to and from them under load. */
@Timeout(1_800)
class DataNodeTrial {

    private static final int BATCH = 100;
    private static final int MESSAGE_GROUPS = 12;

    /** Nodes measure their state once a second, so a faster sender would overshoot the limit by more. */
    private static final Duration BATCH_INTERVAL = Duration.ofMillis(100);

    @RegisterExtension
    final FailureArtifacts artifacts = new FailureArtifacts();

    private volatile boolean stopping;

    @Test
    void nineNodesHoldNearlyThreeTimesTheMessagesOfThree() {
        var processes = artifacts.of(ProcessCluster.open(RoleCluster.plan("capacity", 3)
                .with("holdfast.data-groups", 9)
                .with("holdfast.verify.interval", "1d")
                .with("holdfast.memory.state-percent", 2)));
        try (var cluster = new RoleCluster(processes, ClientAccess.OPEN)) {
            cluster.put("n1", "/queues/q", Map.of("shards", 9));
            long onThree = fill(cluster);
            System.out.printf("three nodes hold %d messages%n", onThree);
            long start = System.nanoTime();
            IntStream.rangeClosed(1, 6).forEach(number -> cluster.join("d" + number, "data"));
            processes.awaitReady();
            cluster.awaitBalance(9);
            long seconds = (System.nanoTime() - start) / 1_000_000_000;
            long onNine = fill(cluster);

            System.out.printf("nine nodes hold %d messages; starting and rebalancing took %d s%n", onNine, seconds);
            assertThat(cluster.standings("n1").values())
                    .filteredOn("VOTER"::equals)
                    .hasSize(3);
            assertThat((double) onNine / onThree).isGreaterThanOrEqualTo(2.7);
        }
    }

    /** Sends messages, each in its own message group, until the first is rejected; returns the queue's length. */
    private static long fill(RoleCluster cluster) {
        while (true) {
            long next = System.nanoTime() + BATCH_INTERVAL.toNanos();
            var messages = Stream.generate(
                            () -> Map.of("body", 1, "group", UUID.randomUUID().toString()))
                    .limit(BATCH)
                    .toList();
            var answer = RoleCluster.answer(key ->
                    cluster.http().post("n1", API + "/queues/q/messages/batch", Map.of("messages", messages), key));
            if (answer.body().toString().contains("memory-full")) {
                return cluster.get("n1", "/queues/q/stats").findValue("ready").asLong();
            }
            assertThat(answer.status()).as("%s", answer).isEqualTo(200);
            LockSupport.parkNanos(next - System.nanoTime());
        }
    }

    @Test
    void addingRestartingAndRemovingDataNodesLosesAndReordersNothing() throws Exception {
        var processes = artifacts.of(ProcessCluster.open(RoleCluster.plan("rebalance", 3)));
        var active = new CopyOnWriteArrayList<>(processes.names());
        try (var cluster = new RoleCluster(processes, ClientAccess.OPEN);
                var clients = MixedLoad.withBacklog(() -> active, cluster.http(), "mixed", 5)) {
            cluster.put("n1", "/queues/ordered", Map.of("shards", 3));
            var sender = new FutureTask<>(() -> sendInOrder(cluster, active));
            Thread.ofVirtual().start(sender);
            long start = System.nanoTime();
            try {
                changeNodes(processes, cluster, active, clients);
            } finally {
                stopping = true;
            }
            var gap = clients.longestGap(start, System.nanoTime()).length();
            var sent = sender.get();

            clients.conclude();
            assertThat(receiveAll(cluster)).isEqualTo(sent);
            System.out.printf(
                    "%d ordered messages and %d other operations, longest gap %s%n",
                    sent.values().stream().mapToInt(List::size).sum(), clients.writes(), gap);
        }
    }

    private static void changeNodes(
            ProcessCluster processes, RoleCluster cluster, List<String> active, MixedLoad clients) {
        clients.awaitService();
        var added = List.of("d1", "d2");
        added.forEach(node -> cluster.join(node, "data"));
        processes.awaitReady();
        active.addAll(added);
        cluster.awaitBalance(5);
        clients.awaitService();
        var leader = processes.awaitLeader();
        for (var node : List.of("d1", leader)) {
            processes.kill(node);
            active.remove(node);
            clients.awaitService();
            processes.start(node);
            processes.awaitReady();
            active.add(node);
            clients.awaitService();
        }
        for (var node : added) {
            active.remove(node);
            cluster.remove(node);
            Eventually.until(
                    TIMEOUT,
                    node + " to report its removal",
                    () -> processes.logs(node),
                    log -> log.contains("was removed from the cluster"));
            processes.stop(node);
        }
        cluster.awaitBalance(3);
        clients.awaitService();
    }

    private Map<String, List<Integer>> sendInOrder(RoleCluster cluster, List<String> active)
            throws InterruptedException {
        var sent = new TreeMap<String, List<Integer>>();
        var attempts = new AtomicInteger();
        for (int number = 0; !stopping; number++) {
            var group = "g" + number % MESSAGE_GROUPS;
            var batch = Map.of("messages", List.of(Map.of("body", number, "group", group)));
            RoleCluster.succeed(key -> {
                var nodes = List.copyOf(active);
                var reply = cluster.http()
                        .post(
                                nodes.get(attempts.getAndIncrement() % nodes.size()),
                                API + "/queues/ordered/messages/batch",
                                batch,
                                key);
                return reply instanceof Answered answered && answered.body().findValue("code") != null
                        ? new Reply.Unknown(answered.toString())
                        : reply;
            });
            sent.computeIfAbsent(group, _ -> new ArrayList<>()).add(number);
            Thread.sleep(10);
        }
        return sent;
    }

    private static Map<String, List<Integer>> receiveAll(RoleCluster cluster) {
        var received = new TreeMap<String, List<Integer>>();
        while (true) {
            var messages = cluster.post("n1", "/queues/ordered/receive", Map.of("max", BATCH))
                    .path("messages");
            if (messages.isEmpty()) {
                return received;
            }
            var receipts = new ArrayList<String>();
            for (var message : messages) {
                received.computeIfAbsent(message.path("group").asString(), _ -> new ArrayList<>())
                        .add(message.path("body").asInt());
                receipts.add(message.path("receipt").asString());
            }
            cluster.post("n1", "/queues/ordered/settle", Map.of("acks", receipts));
        }
    }
}

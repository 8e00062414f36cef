package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.NODE_NOT_MEMBER;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.DiagnosisProbe;
import io.holdfast.diagnosis.DiagnosisReport;
import io.holdfast.diagnosis.FindingScenario;
import io.holdfast.fixture.Lane;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.ProveOnly;
import io.holdfast.workload.MixedLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Nodes join and leave under load, without lost writes or long outages. */
@Timeout(7_200) // long enough for a soak run; each wait has its own timeout
@Tag(Lane.LOADED)
class GrowAndShrinkIT {

    private static final boolean SOAK = Boolean.getBoolean("holdfast.soak");

    /** The number of disk losses. */
    private static final int CYCLES = SOAK ? 20 : 2;

    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    /** The target is two seconds; see the printed value. The bound is higher to allow for a busy machine. */
    private static final Duration GAP_MAX = Duration.ofSeconds(30);

    private static final int GROUPS = 3;
    private static final int COPIES = 3;
    private static final String CLUSTER = "/api/v1/cluster";

    @RegisterExtension
    final FailureArtifacts failureArtifacts = new FailureArtifacts();

    private final List<String> active = new CopyOnWriteArrayList<>(List.of("n1", "n2", "n3"));
    private final AtomicInteger keys = new AtomicInteger();
    private ProcessCluster cluster;
    private HttpApi http;

    @Test
    @FindingScenario(NODE_NOT_MEMBER)
    void aNodeJoinsAndTheLeaderLeavesAndReturnsUnderLoad() {
        cluster = failureArtifacts.of(ProcessCluster.open(plan("join-and-leave")));
        try (var api = new HttpApi(cluster::url, Duration.ofSeconds(5))) {
            http = api;
            try (var clients = MixedLoad.withBacklog(() -> active, http, "replace", 16)) {
                clients.awaitService();
                long begun = System.nanoTime();
                join("n4");
                awaitEven();
                clients.awaitService();
                var leader = cluster.awaitLeader();
                remove(leader);
                clients.awaitService();
                var gap = clients.longestGap(begun, System.nanoTime()).length();

                killTheNewcomer(leader);
                new DiagnosisProbe(http, leader).awaitGone(NODE_NOT_MEMBER);
                clients.awaitService();

                clients.conclude();
                assertThat(gap).isLessThan(GAP_MAX);
            }
        }
    }

    @Test
    @ProveOnly
    void aClusterGrowsFromThreeToFiveAndShrinksAgainUnderLoad() {
        cluster = failureArtifacts.of(ProcessCluster.open(plan("grow-and-shrink")));
        try (var api = new HttpApi(cluster::url, Duration.ofSeconds(5))) {
            http = api;
            try (var clients = MixedLoad.withBacklog(() -> active, http, "grow", 16)) {
                clients.awaitService();
                long begun = System.nanoTime();
                join("n4");
                awaitEven();
                clients.awaitService();
                join("n5");
                awaitEven();
                clients.awaitService();
                remove("n4");
                clients.awaitService();
                var leader = cluster.awaitLeader();
                remove(leader);
                clients.awaitService();
                var gap = clients.longestGap(begun, System.nanoTime()).length();
                System.out.printf(
                        "3 to 5 to 3 nodes in %d ms with %d requests done, longest gap %s%n",
                        (System.nanoTime() - begun) / 1_000_000, clients.writes(), gap);

                killTheNewcomer("n4");
                new DiagnosisProbe(http, "n4").awaitGone(NODE_NOT_MEMBER);
                clients.awaitService();
                killTheLeaderWhileJoining(leader, clients);
                awaitEven();
                clients.awaitService();

                clients.conclude();
                assertThat(gap).isLessThan(GAP_MAX);
            }
        }
    }

    /** The node removed at the end still has pending group moves, which must be reassigned rather than awaited. */
    @Test
    @ProveOnly
    void wipedNodeRejoinsAndCanBeRemovedBeforeItHasAllItsGroups() {
        cluster = failureArtifacts.of(ProcessCluster.open(plan("wipe-and-leave")));
        try (var api = new HttpApi(cluster::url, Duration.ofSeconds(5))) {
            http = api;
            try (var clients = MixedLoad.withBacklog(() -> active, http, "wipe", 6)) {
                clients.awaitService();
                for (int cycle = 0; cycle < CYCLES; cycle++) {
                    var victim = cluster.namesWithout(cluster.awaitLeader()).get(cycle % 2);
                    active.remove(victim);
                    cluster.kill(victim);
                    clients.awaitService();
                    cluster.wipe(victim);
                    cluster.start(victim);
                    awaitStanding(victim, "VOTER");
                    cluster.awaitReady(victim);
                    active.add(victim);
                    clients.awaitService();
                }
                Eventually.until(
                        TIMEOUT,
                        "three voters",
                        () -> List.copyOf(standings().values()),
                        List.of("VOTER", "VOTER", "VOTER")::equals);

                cluster.join("n4");
                awaitSecondMoveTo("n4");
                remove("n4");
                awaitEven();
                clients.awaitService();

                clients.conclude();
            }
        }
    }

    /** A move can resume because its target is stored in the node registry, and the old replicas keep the data. */
    @Test
    @ProveOnly
    void groupMoveCompletesWhicheverNodeIsKilled() {
        cluster = failureArtifacts.of(ProcessCluster.open(plan("killed-in-a-move")));
        try (var api = new HttpApi(cluster::url, Duration.ofSeconds(5))) {
            http = api;
            try (var clients = MixedLoad.withBacklog(() -> active, http, "move", 13)) {
                clients.awaitService();
                cluster.join("n4");
                var destination = awaitMove().destination();
                cluster.kill(destination);
                cluster.start(destination);
                awaitVoter("n4");
                awaitEven();
                clients.awaitService();

                cluster.join("n5");
                var leader = awaitMove().leader();
                active.remove(leader);
                cluster.kill(leader);
                awaitVoter("n5");
                clients.awaitService();
                cluster.start(leader);
                cluster.awaitReady(leader);
                active.add(leader);
                awaitEven();
                clients.awaitService();

                clients.conclude();
            }
        }
    }

    /** Up to six nodes run at once; CPU starvation must not trigger an election. */
    private static ClusterPlan plan(String name) {
        return ClusterPlan.of(name, 3)
                .with("holdfast.raft.election-timeout-min", "1500ms")
                .with("holdfast.raft.election-timeout-max", "3s");
    }

    private void join(String node) {
        cluster.join(node);
        awaitVoter(node);
    }

    private void awaitVoter(String node) {
        awaitStanding(node, "VOTER");
        cluster.awaitReady(node);
        active.add(node);
    }

    private void remove(String node) {
        active.remove(node);
        Eventually.until(
                TIMEOUT,
                node + " to be removed",
                () -> http.delete(active.getFirst(), CLUSTER + "/nodes/" + node, "remove-" + keys.getAndIncrement()),
                reply -> reply instanceof Answered answered && answered.status() == 202);
        awaitStanding(node, "REMOVED");
        Eventually.until(
                TIMEOUT,
                node + " to report its removal",
                () -> cluster.logs(node),
                log -> log.contains("was removed from the cluster"));
        new DiagnosisProbe(http, node)
                .await(
                        "its removal to be the only problem",
                        report -> report.findings().stream()
                                .filter(DiagnosisReport.Item::isProblem)
                                .map(item -> item.severity() + ' ' + item.code() + ' ' + item.subject())
                                .toList()
                                .equals(List.of("warning node-not-member node " + node)));
        assertThat(cluster.isRunning(node)).isTrue();
        cluster.stop(node);
    }

    private void killTheNewcomer(String node) {
        startJoining(node);
        cluster.kill(node);
        join(node);
    }

    private void killTheLeaderWhileJoining(String node, MixedLoad clients) {
        startJoining(node);
        var leader = cluster.awaitLeader();
        active.remove(leader);
        cluster.kill(leader);
        awaitStanding(node, "VOTER");
        active.add(node);
        clients.awaitService();
        cluster.start(leader);
        cluster.awaitReady();
        active.add(leader);
    }

    /** Returns as soon as the node, whose disk is empty, has found the cluster. */
    private void startJoining(String node) {
        cluster.wipe(node);
        cluster.join(node);
        Eventually.until(
                TIMEOUT,
                node + " to find the cluster",
                () -> cluster.logs(node),
                log -> log.contains("joining as peer="));
    }

    private void awaitStanding(String node, String standing) {
        Eventually.until(TIMEOUT, node + " to be " + standing, this::standings, all -> standing.equals(all.get(node)));
    }

    /** Queries the leader, whose view is current. */
    private Map<String, String> standings() {
        Map<String, String> standings = new TreeMap<>();
        for (var body : clusters()) {
            for (JsonNode one : body.path("nodes")) {
                standings.put(one.path("node").asString(), one.path("standing").asString());
            }
        }
        return standings;
    }

    /** The leader's view of the cluster; empty if no node claims leadership. A joining node may be the leader. */
    private List<JsonNode> clusters() {
        return cluster.names().stream()
                .filter(cluster::isRunning)
                .map(node -> http.get(node, CLUSTER) instanceof Answered answered
                                && answered.body().path("leader").asString("").equals(node)
                        ? answered.body()
                        : null)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Each data group has its three assigned members, and each node's group count is within one of the average. */
    private void awaitEven() {
        Eventually.until(
                TIMEOUT,
                "three copies of each data group, evenly spread",
                () -> clusters().stream()
                        .map(body -> members(body.path("groups")))
                        .toList(),
                all -> all.stream().anyMatch(this::isEven));
    }

    /**
     * A data group that is being moved.
     *
     * @param destination a node that is assigned the group, but is not a member yet
     */
    private record Move(String destination, String leader) {}

    /** Returns as soon as a data group has a leader and is assigned to a node that is not yet a member. */
    private Move awaitMove() {
        var seen = new AtomicReference<Move>();
        Eventually.until(TIMEOUT, "a data group to move", this::clusters, all -> {
            all.forEach(body -> body.path("groups").forEach(group -> {
                var coming = new ArrayList<>(names(group.path("allotted")));
                coming.removeAll(names(group.path("nodes")));
                if (!coming.isEmpty() && group.path("leader").isString()) {
                    seen.set(new Move(coming.getFirst(), group.path("leader").asString()));
                }
            }));
            return seen.get() != null;
        });
        return seen.get();
    }

    /** Also returns if that move is already complete, because it may begin and end between two polls. */
    private void awaitSecondMoveTo(String node) {
        Eventually.until(
                TIMEOUT,
                "a second data group to move to " + node,
                this::clusters,
                all -> all.stream()
                        .map(body -> members(body.path("groups")).values())
                        .anyMatch(settled -> {
                            long has = settled.stream()
                                    .filter(nodes -> nodes.contains(node))
                                    .count();
                            return has > 1 || (has == 1 && settled.size() < GROUPS);
                        }));
    }

    /** The members of each data group, excluding moves in progress. */
    private static Map<String, List<String>> members(JsonNode groups) {
        Map<String, List<String>> members = new TreeMap<>();
        for (var group : groups) {
            var nodes = names(group.path("nodes"));
            boolean isThere = group.path("allotted").isMissingNode() || nodes.equals(names(group.path("allotted")));
            if (isThere && group.path("group").asString().startsWith("data-")) {
                members.put(group.path("group").asString(), nodes);
            }
        }
        return members;
    }

    private static List<String> names(JsonNode names) {
        return names.valueStream().map(JsonNode::asString).toList();
    }

    private boolean isEven(Map<String, List<String>> members) {
        var loads = active.stream()
                .map(node -> members.values().stream()
                        .filter(nodes -> nodes.contains(node))
                        .count())
                .toList();
        return members.size() == GROUPS
                && members.values().stream().allMatch(nodes -> nodes.size() == COPIES)
                && Collections.max(loads) - Collections.min(loads) <= 1;
    }
}

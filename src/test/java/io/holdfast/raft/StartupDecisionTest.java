package io.holdfast.raft;

import static io.holdfast.nodes.NodeRole.AUTO;
import static io.holdfast.nodes.NodeRole.DATA;
import static io.holdfast.nodes.NodeRole.EDGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.holdfast.disk.Identity;
import io.holdfast.raft.StartupDecision.Disk;
import io.holdfast.raft.StartupDecision.Findings;
import io.holdfast.raft.StartupDecision.Settings;
import io.holdfast.raft.StartupDecision.Step;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class StartupDecisionTest {

    private static final Settings VOTER = new Settings(AUTO, false, false, 3);
    private static final Settings ALONE = new Settings(AUTO, false, true, 3);
    private static final Settings DATA_NODE = new Settings(DATA, true, false, 3);
    private static final Settings EDGE_NODE = new Settings(EDGE, true, false, 3);

    private static final Disk EMPTY = new Disk(Identity.generate("n1"), null);
    private static final Disk FOUNDER = new Disk(identity("n1"), null);
    private static final Disk JOINED = new Disk(identity("n1.0badcafe"), null);
    private static final Disk REMOVED = new Disk(identity("n1").asRemoved(), null);
    private static final Disk YIELDED = new Disk(identity("n1"), "second cluster");

    private static final List<String> VOTERS = List.of("n2:7080", "n3:7080");
    private static final Findings NOT_GROWN = new Findings(true, true, List.of(), null, null, null);
    private static final Findings ALL_REPLICAS = new Findings(true, true, VOTERS, null, null, null);
    private static final Findings DATA_REPLICAS = new Findings(false, true, VOTERS, null, null, null);
    private static final Findings NO_REPLICAS = new Findings(false, false, VOTERS, null, null, null);

    static Stream<Arguments> steps() {
        var recover = new Step.Recover();
        return Stream.of(
                argumentSet("empty disk", VOTER, EMPTY, null, new Step.Bootstrap()),
                argumentSet("empty disk of an edge node", EDGE_NODE, EMPTY, null, new Step.Bootstrap()),
                argumentSet("removed", VOTER, REMOVED, null, new Step.StayRemoved()),
                argumentSet(
                        "removed, other groups",
                        new Settings(AUTO, false, false, 1),
                        REMOVED,
                        null,
                        new Step.StayRemoved()),
                argumentSet("used disk", VOTER, FOUNDER, null, new Step.Inspect()),
                argumentSet("founder", VOTER, FOUNDER, ALL_REPLICAS, recover),
                argumentSet("founder before its first entry", VOTER, FOUNDER, DATA_REPLICAS, recover),
                argumentSet("single node", ALONE, FOUNDER, NOT_GROWN, recover),
                argumentSet("later voter", VOTER, JOINED, ALL_REPLICAS, recover),
                argumentSet("spare", VOTER, JOINED, NO_REPLICAS, recover),
                argumentSet("voter becomes a data node", DATA_NODE, FOUNDER, ALL_REPLICAS, recover),
                argumentSet("data node", DATA_NODE, JOINED, DATA_REPLICAS, recover),
                argumentSet("edge node", EDGE_NODE, JOINED, NO_REPLICAS, recover),
                argumentSet(
                        "outdated", VOTER, FOUNDER, found(null, null, "index 7"), new Step.AwaitMajority("index 7")),
                argumentSet("diverged", VOTER, FOUNDER, found(null, "hash", "index 7"), new Step.Discard("hash")),
                argumentSet(
                        "diverged, new role", EDGE_NODE, FOUNDER, found(null, "hash", null), new Step.Discard("hash")));
    }

    @ParameterizedTest
    @MethodSource("steps")
    void factsDetermineTheStep(Settings settings, Disk disk, Findings findings, Step expected) {
        assertThat(StartupDecision.of(settings, disk, findings)).isEqualTo(expected);
    }

    static Stream<Arguments> refusals() {
        return Stream.of(
                argumentSet("edge without join", new Settings(EDGE, false, false, 3), EMPTY, null, "cluster.join"),
                argumentSet("earlier conflict", VOTER, YIELDED, null, "second cluster"),
                argumentSet(
                        "other groups",
                        new Settings(AUTO, false, false, 1),
                        FOUNDER,
                        null,
                        "set holdfast.data-groups=3"),
                argumentSet("objection", VOTER, FOUNDER, found("name taken", null, null), "name taken"),
                argumentSet("objection keeps the data", VOTER, FOUNDER, found("name taken", "hash", "7"), "name taken"),
                argumentSet("grown without join", ALONE, FOUNDER, ALL_REPLICAS, "cluster.join=n2:7080,n3:7080 "),
                argumentSet("grown and rebuilt without join", ALONE, JOINED, ALL_REPLICAS, "a second cluster"),
                argumentSet("founder as edge", EDGE_NODE, FOUNDER, NO_REPLICAS, "this node has replicas"),
                argumentSet("data node as edge", EDGE_NODE, JOINED, DATA_REPLICAS, "this node has replicas"),
                argumentSet("data node as spare", VOTER, JOINED, DATA_REPLICAS, "set holdfast.node.role=data"));
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void refusalNamesItsCause(Settings settings, Disk disk, Findings findings, String reason) {
        assertThat(StartupDecision.of(settings, disk, findings))
                .isInstanceOfSatisfying(
                        Step.Refuse.class, refuse -> assertThat(refuse.reason()).contains(reason));
    }

    private static Findings found(String objection, String divergence, String outdated) {
        return new Findings(true, true, VOTERS, objection, divergence, outdated);
    }

    private static Identity identity(String peer) {
        return new Identity("n1", "birth", peer, "cluster", 3, Map.of("n1", "birth"));
    }
}

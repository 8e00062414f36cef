package io.holdfast.nodes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.core.Stamp;
import io.holdfast.nodes.NodeCommand.Allot;
import io.holdfast.nodes.NodeCommand.Cause;
import io.holdfast.nodes.NodeCommand.Enlist;
import io.holdfast.nodes.NodeCommand.Locate;
import io.holdfast.nodes.NodeCommand.PreferLeader;
import io.holdfast.nodes.NodeCommand.PreferRegions;
import io.holdfast.nodes.NodeCommand.Remove;
import io.holdfast.nodes.NodeCommand.Retire;
import io.holdfast.nodes.NodeRecord.Status;
import io.holdfast.nodes.NodeResult.Enlisted;
import io.holdfast.nodes.NodeResult.Reason;
import io.holdfast.nodes.NodeResult.Refused;
import io.holdfast.nodes.NodeResult.Removed;
import io.holdfast.nodes.NodeResult.Retiring;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Rows;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Seeds;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

@Randomized
class NodeMachineTest {

    private final NodeMachine machine = new NodeMachine();
    private long sequence;

    @Test
    void registeringAgainUpdatesTheAddresses() {
        assertThat(ask(place("n1", "n1", 1))).isEqualTo(new Enlisted("n1", "n1"));
        assertThat(ask(place("n1", "n1", 2))).isEqualTo(new Enlisted("n1", "n1"));

        assertThat(machine.find("n1").place().address()).isEqualTo("10.0.0.1:2");
        assertThat(machine.list()).hasSize(1);
    }

    @Test
    void registeringWithoutAChangeCausesNoEvent() {
        ask(place("n1", "n1", 1));
        long version = machine.version();

        assertThat(machine.apply(new Stamp(9, 9), place("n1", "n1", 1)).events())
                .isEmpty();
        assertThat(machine.version()).isEqualTo(version);
    }

    @Test
    void aNodeThatLostItsDiskReplacesItsOldPeer() {
        ask(place("n1", "n1", 1));

        assertThat(ask(place("n1", "n1.cafe", 1))).isEqualTo(new Enlisted("n1", "n1.cafe"));
        assertThat(machine.list()).extracting(NodeRecord::peer).containsExactly("n1.cafe");
    }

    @Test
    void onlyOneNodeIsRemovedAtATime() {
        ask(place("n1", "n1", 1));
        ask(place("n2", "n2", 2));
        ask(place("n3", "n3", 3));

        assertThat(ask(retire("n1"))).isEqualTo(new Retiring("n1"));
        assertThat(ask(retire("n1"))).isEqualTo(new Retiring("n1"));
        assertThat(ask(retire("n2"))).isEqualTo(new Refused(Reason.BUSY));
        assertThat(ask(new Remove("n1", "n1"))).isEqualTo(new Removed("n1"));
        assertThat(ask(retire("n2"))).isEqualTo(new Retiring("n2"));
    }

    @Test
    void aRemovedNodeCanRejoinOnlyUnderANewPeerId() {
        ask(place("n1", "n1", 1));
        ask(place("n2", "n2", 2));
        ask(retire("n2"));
        assertThat(ask(place("n2", "n2.cafe", 2))).isEqualTo(new Refused(Reason.OUT));
        ask(new Remove("n2", "n2"));

        assertThat(ask(place("n2", "n2", 2))).isEqualTo(new Refused(Reason.OUT));
        assertThat(ask(place("n2", "n2.cafe", 2))).isEqualTo(new Enlisted("n2", "n2.cafe"));
    }

    @Test
    void onlyARetiringNodeCanBeRemoved() {
        ask(place("n1", "n1", 1));

        assertThat(ask(new Remove("n1", "n1"))).isEqualTo(new Refused(Reason.UNKNOWN_NODE));
        assertThat(ask(retire("n9"))).isEqualTo(new Refused(Reason.UNKNOWN_NODE));
    }

    @Test
    void theLastAssignmentOfADataGroupWins() {
        ask(place("n1", "n1", 1));
        ask(place("n2", "n2", 2));

        assertThat(ask(new Allot(2, List.of("n2", "n1", "n2")))).isEqualTo(new NodeResult.Allotted(2));
        assertThat(ask(new Allot(0, List.of("n2")))).isEqualTo(new NodeResult.Allotted(0));

        assertThat(machine.assignments())
                .containsExactly(
                        new ReplicaAssignment(0, List.of("n2"), sequence),
                        new ReplicaAssignment(2, List.of("n1", "n2"), sequence - 1));
    }

    @Test
    void assigningWithoutAChangeCausesNoEvent() {
        ask(place("n1", "n1", 1));
        ask(new Allot(0, List.of("n1")));
        long version = machine.version();

        assertThat(machine.apply(new Stamp(9, 9), new Allot(0, List.of("n1"))).events())
                .isEmpty();
        assertThat(machine.version()).isEqualTo(version);
    }

    @Test
    void nothingIsAssignedToUnknownOrLeavingNodes() {
        ask(place("n1", "n1", 1));
        ask(place("n2", "n2", 2));
        ask(retire("n2"));

        assertThat(ask(new Allot(0, List.of("n1", "n2")))).isEqualTo(new Refused(Reason.UNKNOWN_NODE));
        assertThat(ask(new Allot(0, List.of("n1", "n9")))).isEqualTo(new Refused(Reason.UNKNOWN_NODE));
        assertThat(machine.assignments()).isEmpty();
    }

    @Test
    void theLastNodeCannotBeRemoved() {
        ask(place("n1", "n1", 1));

        assertThat(ask(retire("n1"))).isEqualTo(new Refused(Reason.LAST_NODE));
    }

    @Test
    void aFullRegistryDropsTheNodeThatWasRemovedFirst() {
        for (int i = 0; i < NodeLimits.NODES_MAX; i++) {
            ask(place("n" + i, "n" + i, i));
        }
        assertThat(ask(place("late", "late", 1))).isEqualTo(new Refused(Reason.NODES_MAX));
        ask(retire("n7"));
        ask(new Remove("n7", "n7"));

        assertThat(ask(place("late", "late", 1))).isEqualTo(new Enlisted("late", "late"));
        assertThat(machine.find("n7")).isNull();
    }

    @Test
    void aSnapshotRestoresTheWholeRegistry() {
        ask(place("n1", "n1", 1));
        ask(place("n2", "n2", 2));
        ask(new Allot(1, List.of("n1", "n2")));
        ask(retire("n2"));
        var rows = new Rows();
        machine.save(rows);

        var loaded = new NodeMachine();
        loaded.load(rows.source(), NodePrimitive.NODES.snapshotVersion());

        assertThat(loaded.list()).isEqualTo(machine.list());
        assertThat(loaded.assignments()).isEqualTo(machine.assignments());
        assertThat(loaded.version()).isEqualTo(machine.version());
    }

    /** The first format has only the node registry's version and the nodes. */
    @Test
    void topologySurvivesASnapshotAndAddsNoRowsWhileEmpty() {
        ask(place("n1", "n1", 1));
        ask(new Allot(0, List.of("n1")));
        ask(Locate.unset("n1"));
        var plain = new Rows();
        machine.save(plain);
        assertThat(plain.all()).hasSize(4);

        var location = new Locate("n1", "a", "eu", NodeRole.DATA);
        ask(location);
        ask(new PreferRegions(List.of("eu")));
        ask(new PreferLeader(0, "n1"));
        var rows = new Rows();
        machine.save(rows);
        var loaded = new NodeMachine();
        loaded.load(rows.source(), NodePrimitive.NODES.snapshotVersion());

        assertThat(loaded.topology())
                .isEqualTo(new Topology(List.of(location), List.of("eu"), List.of(new PreferLeader(0, "n1"))));
        assertThat(loaded.assignments()).isEqualTo(machine.assignments());
        assertThat(loaded.list()).isEqualTo(machine.list());
    }

    @Test
    void removedNodeLosesItsLabelsAndLeaderships() {
        ask(place("n1", "n1", 1));
        ask(place("n2", "n2", 2));
        var location = new Locate("n2", "a", "", NodeRole.AUTO);
        ask(location);
        ask(new PreferLeader(0, "n2"));
        ask(location);
        assertThat(machine.topology().leaderOf(0)).isEqualTo("n2");

        ask(retire("n2"));
        ask(new Remove("n2", "n2"));

        assertThat(ask(location)).isEqualTo(new Refused(Reason.UNKNOWN_NODE));
        assertThat(machine.topology()).isEqualTo(Topology.EMPTY);
    }

    @Test
    void aSnapshotOfReleaseM1IsReadable() {
        ask(place("n1", "n1", 1));
        ask(place("n2", "n2", 2));
        var rows = new Rows();
        machine.save(rows);
        var before = new Rows();
        rows.all().stream()
                .filter(row ->
                        row instanceof NodeRecord || row.equals(rows.all().getFirst()))
                .forEach(before::put);
        assertThat(before.all()).hasSize(3).hasSizeLessThan(rows.all().size());

        var loaded = new NodeMachine();
        loaded.load(before.source(), 1);

        assertThat(loaded.list()).isEqualTo(machine.list());
        assertThat(loaded.assignments()).isEmpty();
        assertThat(loaded.version()).isEqualTo(machine.version());
    }

    @Test
    void invalidCommandsAreRefused() {
        assertThatThrownBy(() -> place("", "n1", 1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Allot(0, List.of())).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Allot(-1, List.of("n1"))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Allot(0, Collections.nCopies(NodeLimits.COPIES_MAX + 1, "n1")))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Retire("x".repeat(NodeLimits.NAME_LENGTH_MAX + 1), Cause.FAILED))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /** Checks both invariants on random command sequences. */
    @Test
    void atMostOneNodeIsRetiringAndRemovedPeersStayRemoved() {
        Seeds.count(200).soak(20_000).forEach(seed -> {
            var random = new SeededRandom(seed);
            var tried = new NodeMachine();
            for (int step = 1; step <= 200; step++) {
                var command = anything(random, step);
                var before = tried.list();
                tried.apply(new Stamp(step, step), command);
                if (command instanceof Allot allot && tried.assignments().contains(made(allot, step))) {
                    assertThat(allot.nodes())
                            .as("INV-4, seed %d", seed)
                            .allSatisfy(node ->
                                    assertThat(tried.find(node).isLeaving()).isFalse());
                }
                assertThat(tried.list().stream().filter(row -> row.standing() == Status.RETIRING))
                        .as("INV-1, seed %d", seed)
                        .hasSizeLessThan(2);
                assertThat(before.stream().filter(row -> row.standing() == Status.REMOVED))
                        .as("INV-2, seed %d", seed)
                        .allSatisfy(row -> assertThat(tried.find(row.node()))
                                .satisfiesAnyOf(
                                        now -> assertThat(now).isEqualTo(row),
                                        now -> assertThat(now.peer()).isNotEqualTo(row.peer())));
                assertThat(tried.list().isEmpty() || tried.activeCount() > 0)
                        .as("INV-3, seed %d", seed)
                        .isTrue();
            }
        });
    }

    private static NodeCommand anything(SeededRandom random, int step) {
        var node = "n" + random.below(5);
        var peer = node + "." + random.below(3);
        return switch (random.below(4)) {
            case 0 -> place(node, peer, step);
            case 1 -> retire(node);
            case 2 -> new Allot(random.below(3), List.of(node, "n" + random.below(5)));
            default -> new Remove(node, peer);
        };
    }

    private static ReplicaAssignment made(Allot allot, int step) {
        return new ReplicaAssignment(allot.group(), allot.nodes(), step);
    }

    private Object ask(NodeCommand command) {
        return machine.apply(new Stamp(++sequence, sequence), command).result();
    }

    private static Retire retire(String node) {
        return new Retire(node, Cause.REQUESTED);
    }

    private static Enlist place(String node, String peer, int port) {
        return new Enlist(node, peer, "10.0.0.1:" + port, "http://" + node, "http://" + node);
    }
}

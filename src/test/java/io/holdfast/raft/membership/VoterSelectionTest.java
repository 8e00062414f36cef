package io.holdfast.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Stamp;
import io.holdfast.nodes.NodeCommand.Enlist;
import io.holdfast.nodes.NodeCommand.Locate;
import io.holdfast.nodes.NodeMachine;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.config.NodeProperties;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.plan.VoterCandidates;
import java.util.List;
import org.junit.jupiter.api.Test;

class VoterSelectionTest {

    private final NodeMachine machine = new NodeMachine();
    private final NodeRegistry registry = new NodeRegistry(
            PeerDirectory.of(
                    new NodeProperties("n1", null, "127.0.0.1", 0), new ClusterProperties("test", List.of()), 8080),
            () -> null,
            true,
            3);
    private final VoterSelection selection = new VoterSelection(registry, peer -> !peer.equals("down"));

    VoterSelectionTest() {
        register("n1", "a", NodeRole.AUTO);
        register("n2", "b", NodeRole.AUTO);
        register("n3", "a", NodeRole.AUTO);
    }

    @Test
    void placeIsReservedForTheEmptiestZoneForALimitedTime() {
        register("n4", "c", NodeRole.DATA);

        assertThat(selection.mustYield("n3", 0)).isTrue();
        assertThat(selection.mustYield("n4", 1)).isFalse();
        assertThat(selection.mustYield("n3", VoterSelection.RESERVATION_MILLIS)).isFalse();
    }

    @Test
    void noPlaceIsReservedForFailedNodesEdgeNodesOrEquals() {
        register("down", "c", NodeRole.AUTO);
        register("edge", "c", NodeRole.EDGE);
        register("n4", "b", NodeRole.AUTO);

        assertThat(selection.mustYield("n3", 0)).isFalse();
    }

    @Test
    void voteDoesNotMoveToAZoneThatHasMoreVoters() {
        register("down", "b", NodeRole.AUTO);
        register("edge", "b", NodeRole.EDGE);
        assertThat(candidates().hasEquivalentOf("n1")).isTrue();
        assertThat(candidates().hasEquivalentOf("n2")).isFalse();

        register("n4", "c", NodeRole.DATA);
        assertThat(candidates().hasEquivalentOf("n2")).isTrue();
    }

    private VoterCandidates candidates() {
        return new VoterCandidates(registry.view(), peer -> !peer.equals("down"));
    }

    private void register(String node, String zone, NodeRole role) {
        machine.apply(new Stamp(1, 1), new Enlist(node, node, "127.0.0.1:1", "http://" + node, "http://" + node));
        machine.apply(new Stamp(2, 2), new Locate(node, zone, "", role));
        registry.follow(machine, List.of("n1", "n2"));
    }
}

package io.holdfast.raft.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.TrustLevel;
import io.holdfast.nodes.Topology;
import io.holdfast.raft.group.RegistryView;
import io.holdfast.raft.plan.LedGroup.Peer;
import io.holdfast.raft.plan.LinkMatrix.Link;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** n1 leads a group of three, and has lost its contact with n3. */
class LeaderSelectionTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final LedGroup GROUP =
            new LedGroup(0, "n1", 1, List.of(peer("n1", 0), peer("n2", 0), peer("n3", 60_000)), List.of());

    @Test
    void memberWithoutContactToTheLeaderCanElectItsSuccessor() {
        assertThat(hasElectableSuccessor(Set.copyOf(NODES), new Link("n1", "n3")))
                .isTrue();
    }

    @Test
    void stoppedMemberElectsNoSuccessor() {
        assertThat(hasElectableSuccessor(Set.of("n1", "n2"))).isFalse();
    }

    @Test
    void memberThatTheSuccessorCannotReachDoesNotElectIt() {
        assertThat(hasElectableSuccessor(Set.copyOf(NODES), new Link("n2", "n3")))
                .isFalse();
    }

    private static boolean hasElectableSuccessor(Set<String> running, Link... blocked) {
        var registry = new RegistryView(List.of(), List.of(), Topology.EMPTY, NODES, NODES.size());
        return new LeaderSelection(registry, 1, new LinkMatrix(running, Set.of(blocked))).hasElectableSuccessor(GROUP);
    }

    private static Peer peer(String node, long silentMillis) {
        return new Peer(node, silentMillis, 1, TrustLevel.TRUSTED);
    }
}

package io.holdfast.raft.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.nodes.NodeCommand.Enlist;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.nodes.NodeRecord.Status;
import io.holdfast.raft.peer.PeerDirectory;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The conditions under which the leader assigns data groups. */
class ReplicaAssignerTest {

    private static final List<String> FIVE = List.of("n1", "n2", "n3", "n4", "n5");

    /** All five are voters, and each new one registers itself when it is ready. */
    @Test
    void nothingIsAssignedBeforeAllVotersAreRegistered() {
        assertThat(ReplicaAssigner.knowsAll(List.of(row("n1")), FIVE, _ -> true))
                .isFalse();
        assertThat(ReplicaAssigner.knowsAll(
                        FIVE.subList(0, 4).stream()
                                .map(ReplicaAssignerTest::row)
                                .toList(),
                        FIVE,
                        _ -> true))
                .isFalse();
    }

    @Test
    void assignmentDoesNotWaitForAnUnreachableVoter() {
        var four = FIVE.subList(0, 4).stream().map(ReplicaAssignerTest::row).toList();

        assertThat(ReplicaAssigner.knowsAll(four, FIVE, node -> !node.equals("n5")))
                .isTrue();
    }

    /** The identity that the node had before it lost its disk is still a voter. */
    @Test
    void assignmentWaitsForANodeThatIsChangingItsPeerId() {
        assertThat(ReplicaAssigner.knowsAll(List.of(row("n1"), row("n2.cafe")), List.of("n1", "n2"), _ -> true))
                .isFalse();
    }

    @Test
    void assignmentWaitsOnlyForGroupsThatAreMoving() {
        assertThat(isMoving(List.of("n1", "n2", "n3"), List.of("n1", "n2", "n4")))
                .isTrue();
        assertThat(isMoving(List.of("n1", "n2", "n3", "n4"), List.of("n1", "n2", "n4")))
                .isTrue();
        assertThat(isMoving(List.of("n1", "n2", "n4"), List.of("n1", "n2", "n4")))
                .isFalse();
    }

    /**
     * The leaving node will never join the group, and the node that it was to replace stays until another one joins.
     */
    @Test
    void assignmentDoesNotWaitForATargetNodeThatIsLeaving() {
        assertThat(isMoving(List.of("n1", "n2", "n3"), List.of("n1", "n2", "leaving")))
                .isFalse();
        assertThat(isMoving(List.of("n1", "n2", "n3", "leaving"), List.of("n1", "n2", "leaving")))
                .isFalse();
    }

    @Test
    void assignmentDoesNotWaitForAFailedNode() {
        assertThat(isMoving(List.of("n1", "n2", "n3"), List.of("n1", "n2", "down")))
                .isFalse();
        assertThat(isMoving(List.of("n1", "n2", "n3"), List.of("n1", "n4", "down")))
                .isTrue();
    }

    private static boolean isMoving(List<String> there, List<String> wanted) {
        return ReplicaAssigner.isMoving(there, wanted, "leaving"::equals, node -> !node.equals("down"));
    }

    private static NodeRecord row(String peer) {
        var place = new Enlist(
                PeerDirectory.nodeOf(peer), peer, "127.0.0.1:7001", "http://127.0.0.1:8001", "http://127.0.0.1:8001");
        return new NodeRecord(place, Status.ACTIVE, 0);
    }
}

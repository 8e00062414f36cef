package io.holdfast.nodes.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.MembershipState;
import io.holdfast.cluster.NodeStatus;
import io.holdfast.cluster.PeerState;
import io.holdfast.web.Problem;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NodeRemovalProblemsTest {

    @Test
    void oneOfFourVotersCanBeRemoved() {
        assertThat(NodeRemovalProblems.objection(voters(4), "n4", false)).isNull();
    }

    @Test
    void removingOneOfThreeVotersRequiresForce() {
        assertThat(NodeRemovalProblems.objection(voters(3), "n3", false))
                .extracting(Problem::type)
                .isEqualTo(NodeRemovalProblems.TOO_FEW_VOTERS);
        assertThat(NodeRemovalProblems.objection(voters(3), "n3", true)).isNull();
    }

    @Test
    void removalIsRejectedIfTheRemainingVotersHaveNoMajority() {
        var nodes = List.of(
                node("n1", MembershipState.VOTER, PeerState.ALIVE),
                node("n2", MembershipState.VOTER, PeerState.FAILED),
                node("n3", MembershipState.VOTER, PeerState.SUSPECT),
                node("n4", MembershipState.VOTER, PeerState.ALIVE));

        assertThat(NodeRemovalProblems.objection(nodes, "n4", true))
                .extracting(Problem::type)
                .isEqualTo(NodeRemovalProblems.MAJORITY_AT_RISK);
        assertThat(NodeRemovalProblems.objection(nodes, "n2", true)).isNull();
    }

    @Test
    void removalIsRejectedWhileAnotherNodeJoins() {
        assertThat(NodeRemovalProblems.objection(
                        and(voters(4), "n5", MembershipState.CATCHING_UP, PeerState.ALIVE), "n4", false))
                .extracting(Problem::type)
                .isEqualTo(NodeRemovalProblems.NODES_CHANGING);
        assertThat(NodeRemovalProblems.objection(
                        and(voters(4), "n5", MembershipState.JOINING, PeerState.FAILED), "n4", false))
                .isNull();
    }

    @Test
    void aNonVoterCanBeRemoved() {
        assertThat(NodeRemovalProblems.objection(
                        and(voters(3), "n4", MembershipState.SPARE, PeerState.FAILED), "n4", false))
                .isNull();
    }

    private static List<NodeStatus> voters(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(number -> node("n" + number, MembershipState.VOTER, PeerState.ALIVE))
                .toList();
    }

    private static List<NodeStatus> and(
            List<NodeStatus> nodes, String node, MembershipState membershipState, PeerState state) {
        var all = new NodeStatus[nodes.size() + 1];
        nodes.toArray(all);
        all[nodes.size()] = node(node, membershipState, state);
        return Arrays.asList(all);
    }

    private static NodeStatus node(String node, MembershipState membershipState, PeerState state) {
        var clusterNode = new ClusterNode(node, node, "127.0.0.1:1", URI.create("http://" + node));
        return new NodeStatus(clusterNode, membershipState, state, -1, 5);
    }
}

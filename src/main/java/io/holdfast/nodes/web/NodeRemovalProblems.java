package io.holdfast.nodes.web;

import io.holdfast.cluster.MembershipState;
import io.holdfast.cluster.NodeStatus;
import io.holdfast.cluster.PeerState;
import io.holdfast.nodes.NodeResult.Reason;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks whether a node can be removed safely, and maps refusals to problems. */
final class NodeRemovalProblems {

    static final ProblemType NODE_UNKNOWN = new ProblemType("node-unknown", 404, "There is no such node");
    static final ProblemType NODES_CHANGING =
            new ProblemType("nodes-changing", 409, "Another node is joining or being removed");
    static final ProblemType TOO_FEW_VOTERS = new ProblemType("too-few-voters", 409, "Too few voters would be left");
    static final ProblemType MAJORITY_AT_RISK =
            new ProblemType("majority-at-risk", 409, "No majority of the remaining voters is reachable");

    /** The smallest number of voters that tolerates one failure. */
    private static final int VOTERS_MIN = 3;

    private NodeRemovalProblems() {}

    /** Why the node should not be removed, according to this node's view of the cluster; null if removal is safe. */
    static @Nullable Problem objection(List<NodeStatus> nodes, String node, boolean isForced) {
        if (nodes.stream().noneMatch(one -> is(one, node) && one.standing() == MembershipState.VOTER)) {
            return null;
        }
        var joining =
                nodes.stream().filter(one -> !is(one, node) && isJoining(one)).findFirst();
        if (joining.isPresent()) {
            return changing(joining.get().member().node() + " is joining");
        }
        var left = nodes.stream()
                .filter(one -> !is(one, node) && one.standing() == MembershipState.VOTER)
                .toList();
        // A live data node takes the vacated vote.
        long successors = nodes.stream()
                .filter(one -> one.standing() == MembershipState.DATA && one.state() == PeerState.ALIVE)
                .count();
        if (left.size() + successors < VOTERS_MIN && !isForced) {
            return Problem.of(
                            TOO_FEW_VOTERS,
                            "without " + node + " there would be " + left.size()
                                    + " voters, which tolerate no failure: add a node first, or send force=true")
                    .with("left", left.size());
        }
        long heard = left.stream().filter(one -> one.state() == PeerState.ALIVE).count();
        return heard > left.size() / 2
                ? null
                : Problem.of(
                                MAJORITY_AT_RISK,
                                "only " + heard + " of the " + left.size() + " voters that would be left without "
                                        + node + " are reachable; bring the others back first")
                        .with("left", left.size())
                        .with("heard", heard);
    }

    private static boolean is(NodeStatus status, String node) {
        return status.member().node().equals(node);
    }

    /** Whether the node is joining. An unreachable one does not count, so that it cannot block a removal forever. */
    private static boolean isJoining(NodeStatus status) {
        return status.state() == PeerState.ALIVE
                && (status.standing() == MembershipState.JOINING || status.standing() == MembershipState.CATCHING_UP);
    }

    static Problem refused(Reason reason, String node) {
        return switch (reason) {
            case UNKNOWN_NODE ->
                Problem.of(NODE_UNKNOWN, "there is no node " + node + " in the cluster, or it was removed already");
            case BUSY -> changing("another node is being removed (add a node if that removal lacks a majority)");
            case LAST_NODE ->
                Problem.of(TOO_FEW_VOTERS, node + " is the last node; stop it instead")
                        .with("left", 0);
            case OUT, NODES_MAX -> throw new IllegalStateException("unexpected result of a node removal: " + reason);
        };
    }

    private static Problem changing(String why) {
        return Problem.of(
                        NODES_CHANGING,
                        why + "; only one node can join or leave at a time, so try again when that is done")
                .retryAfterSeconds(5);
    }
}

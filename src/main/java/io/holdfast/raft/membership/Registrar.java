package io.holdfast.raft.membership;

import io.holdfast.cluster.PeerState;
import io.holdfast.nodes.NodeCommand;
import io.holdfast.nodes.NodeCommand.Enlist;
import io.holdfast.nodes.NodeCommand.Locate;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.nodes.NodeResult;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.UpgradeAgreement;
import io.holdfast.raft.plan.AdmissionRules;
import org.jspecify.annotations.Nullable;

/** Enters nodes into the node registry, on the leader of the coordination group. */
public final class Registrar {

    private final NodeRegistry nodeRegistry;
    private final FailureDetector failureDetector;
    private final UpgradeAgreement features;
    private final GreetingExchange greetings;

    Registrar(
            NodeRegistry nodeRegistry,
            FailureDetector failureDetector,
            UpgradeAgreement features,
            GreetingExchange greetings) {
        this.nodeRegistry = nodeRegistry;
        this.failureDetector = failureDetector;
        this.features = features;
        this.greetings = greetings;
    }

    /** Answers {@link PeerRequest.Register}. */
    public PeerResponse register(LocalGroup coordination, PeerRequest.Register asked) {
        if (!coordination.leads()) {
            return new PeerResponse.Declined(AdmissionRequests.NOT_LEADER);
        }
        if (features.isBelowRelease()) {
            return new PeerResponse.Declined("labels and roles take effect when all nodes have been upgraded");
        }
        var member = asked.member();
        if (nodeRegistry.currentVoters().stream()
                .anyMatch(peer -> PeerDirectory.nodeOf(peer).equals(member.node()) && !peer.equals(member.peer()))) {
            return new PeerResponse.Declined("a voter with another disk is named " + member.node()
                    + "; unless this node replaces it, remove it or choose another holdfast.node.id");
        }
        var refusal = isEnlisted(member) ? null : enlist(member);
        var location = asked.location();
        boolean staysUnset = location.equals(Locate.unset(member.node())) && nodeRegistry.has(location);
        if (refusal == null && !staysUnset) {
            refusal = submit(member, location);
        }
        return refusal == null ? new PeerResponse.Noted() : refusal;
    }

    /** Registers the peer and its addresses; returns null on success. */
    PeerResponse.@Nullable Declined enlist(Enlist newcomer) {
        var refusal = AdmissionRules.registrationRefusal(nodeRegistry.view(), newcomer.node());
        if (refusal != null) {
            return new PeerResponse.Declined(refusal);
        }
        var known = nodeRegistry.row(newcomer.node());
        if (known != null && known.standing() == NodeRecord.Status.REMOVED && !mayReturn(known, newcomer)) {
            return new PeerResponse.Declined(known.node()
                    + " was removed; it can rejoin only with an empty disk that was started after that was requested");
        }
        if (known != null && isDuplicate(known, newcomer)) {
            return new PeerResponse.Declined(
                    known.node() + " is running at " + known.place().address()
                            + "; a second node with the same name is refused while the first is alive");
        }
        return isEnlisted(newcomer) ? null : submit(newcomer, newcomer);
    }

    /** A removal also applies to a new disk that was already waiting to join, as its greeting shows. */
    private boolean mayReturn(NodeRecord removed, Enlist newcomer) {
        var greeting = greetings.latestOf(newcomer.node());
        return greeting != null
                && greeting.peer().equals(newcomer.peer())
                && !removed.peer().equals(greeting.predecessor());
    }

    /** Two data or edge nodes with one name would end each other's cache leases. */
    private boolean isDuplicate(NodeRecord known, Enlist newcomer) {
        return !known.isLeaving()
                && nodeRegistry.roleOf(known.node()) != NodeRole.AUTO
                && !known.peer().equals(newcomer.peer())
                && !known.place().address().equals(newcomer.address())
                && failureDetector.state(known.node()) != PeerState.FAILED;
    }

    private boolean isEnlisted(Enlist member) {
        var known = nodeRegistry.row(member.node());
        return known != null && !known.isLeaving() && known.place().equals(member);
    }

    private PeerResponse.@Nullable Declined submit(Enlist member, NodeCommand command) {
        return nodeRegistry.submit(command) instanceof NodeResult.Refused refused
                ? new PeerResponse.Declined("the node registry rejected " + member.peer() + ": " + refused.reason())
                : null;
    }
}

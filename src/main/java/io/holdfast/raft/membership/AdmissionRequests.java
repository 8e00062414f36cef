package io.holdfast.raft.membership;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.PeerState;
import io.holdfast.disk.Identity;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/** Sends this node's requests to join a group or to be registered. */
public final class AdmissionRequests {

    /** The reason with which a follower declines. */
    static final String NOT_LEADER = "this node is not the leader";

    /** Precedes the name of the group in the reason with which a node outside that group declines. */
    public static final String NO_REPLICA = "this node has no replica of ";

    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final NodeRegistry nodeRegistry;
    private final FailureDetector failureDetector;

    AdmissionRequests(
            PeerDirectory peerDirectory,
            PeerClients peerClients,
            NodeRegistry nodeRegistry,
            FailureDetector failureDetector) {
        this.peerDirectory = peerDirectory;
        this.peerClients = peerClients;
        this.nodeRegistry = nodeRegistry;
        this.failureDetector = failureDetector;
    }

    /**
     * Asks all known nodes in turn, until one answers as the group's leader, to admit this peer; returns the stage
     * reached, or why it was declined.
     */
    PeerResponse ask(String group, Identity self, PeerRequest.Part part, long term) {
        var request = new PeerRequest.Admit(group, peerDirectory.place(self.peer()), part, term);
        return askLeader(request, MembershipChanges.TIMEOUT);
    }

    /**
     * Returns the first response that does not decline the request, or else the leader's reason. The nodes that do not
     * respond are reported only if no leader does.
     */
    PeerResponse askLeader(PeerRequest request, Duration timeout) {
        var reasons = new ArrayList<String>();
        var failures = new ArrayList<>(List.of("no node responds as the leader"));
        for (var address : addresses()) {
            try {
                var answer =
                        peerClients.ask(address, request, timeout.toMillis()).join();
                if (!(answer instanceof PeerResponse.Declined(var reason))) {
                    return answer;
                }
                if (!reason.equals(NOT_LEADER) && !reason.startsWith(NO_REPLICA)) {
                    reasons.add(address + ": " + reason);
                }
            } catch (CompletionException | CancellationException e) {
                failures.add(address + ": "
                        + Objects.requireNonNullElse(e.getCause(), e).getMessage());
            }
        }
        return new PeerResponse.Declined(String.join("; ", reasons.isEmpty() ? failures : reasons));
    }

    /** Omits edge nodes and failed nodes, each of which could delay the request by the whole timeout. */
    private List<String> addresses() {
        var byAddress = peerDirectory.others().stream().collect(Collectors.groupingBy(ClusterNode::address));
        return peerDirectory.contactAddresses().stream()
                .filter(address -> !byAddress.containsKey(address)
                        || byAddress.get(address).stream().anyMatch(this::mayLead))
                .toList();
    }

    private boolean mayLead(ClusterNode other) {
        return nodeRegistry.roleOf(other.node()) != NodeRole.EDGE
                && failureDetector.state(other.node()) != PeerState.FAILED;
    }
}

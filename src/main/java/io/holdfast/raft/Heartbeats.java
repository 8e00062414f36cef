package io.holdfast.raft;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.raft.group.LocalNode;
import io.holdfast.raft.group.MemoryLimit;
import io.holdfast.raft.membership.AcknowledgedPositions;
import io.holdfast.raft.membership.FailureDetector;
import io.holdfast.raft.membership.GreetingExchange;
import io.holdfast.raft.membership.LeaderHints;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.verify.ReplicaVerifier;
import java.util.concurrent.CompletableFuture;

/**
 * Sends each other node one message a second on the peer port, and answers theirs. It carries greetings, capacities,
 * verdicts on replicas and log positions. Neither side waits for the disk or the replicated state.
 */
final class Heartbeats {

    private static final long TIMEOUT_MILLIS = 2_000;
    private static final int ROUNDS_PER_POSITION_REPORT = 5;

    private final LocalNode local;
    private final PeerClients peerClients;
    private final FailureDetector failureDetector;
    private final GreetingExchange greetings;
    private final AcknowledgedPositions acknowledgedPositions;
    private final MemoryLimit memory;
    private final ReplicaVerifier verifier;
    private long rounds;

    Heartbeats(
            LocalNode local,
            PeerClients peerClients,
            FailureDetector failureDetector,
            GreetingExchange greetings,
            AcknowledgedPositions acknowledgedPositions,
            MemoryLimit memory,
            ReplicaVerifier verifier) {
        this.local = local;
        this.peerClients = peerClients;
        this.failureDetector = failureDetector;
        this.greetings = greetings;
        this.acknowledgedPositions = acknowledgedPositions;
        this.memory = memory;
        this.verifier = verifier;
    }

    /** Called every second by one thread, with a monotonic time. */
    void tick(long nowMillis) {
        var positions = rounds++ % ROUNDS_PER_POSITION_REPORT == 0 ? acknowledgedPositions.own() : null;
        var heartbeat = new PeerRequest.Heartbeat(greetings.forHeartbeat(), verifier.latest(), positions);
        failureDetector.tick(nowMillis, node -> send(node, heartbeat));
    }

    /** The result is what the node would respond to a ping. */
    private CompletableFuture<PeerResponse> send(ClusterNode node, PeerRequest.Heartbeat heartbeat) {
        long sentNanos = System.nanoTime();
        return peerClients
                .ping(node.address(), heartbeat, TIMEOUT_MILLIS)
                .whenComplete((response, _) -> {
                    if (response instanceof PeerResponse.Status status) {
                        memory.heard(node.node(), status.capacity());
                        verifier.heard(status.verdicts());
                        greetings.onHeartbeatResponse(node.address(), status.greeting(), sentNanos);
                    } else {
                        memory.heard(node.node(), null);
                    }
                })
                .thenApply(response -> response instanceof PeerResponse.Status status ? status.pong() : response);
    }

    PeerResponse.Status answer(PeerRequest.Heartbeat heartbeat) {
        verifier.heard(heartbeat.verdicts());
        if (heartbeat.positions() != null) {
            acknowledgedPositions.heard(heartbeat.positions());
        }
        return new PeerResponse.Status(
                pong(), greetings.answerHeartbeat(heartbeat.greeting()), memory.own(), verifier.latest());
    }

    /** The leaders that this node reports to others. */
    PeerResponse.Pong pong() {
        var groups = local.groups();
        var leader = groups.isEmpty() ? null : groups.getFirst().leader();
        return new PeerResponse.Pong(
                local.identity().node(),
                leader == null ? "" : leader.node(),
                LeaderHints.own(groups.stream().skip(1).toList()));
    }
}

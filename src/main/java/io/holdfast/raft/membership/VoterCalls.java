package io.holdfast.raft.membership;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Sends the reads of a node without a vote to the leader, or to another voter if the leader fails. */
final class VoterCalls {

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final Duration timeout;

    /** When a request to each address last failed, unless it has answered since. */
    private final Map<String, Long> failedNanos = new ConcurrentHashMap<>();

    private volatile List<String> preferredNodes = List.of();

    VoterCalls(PeerDirectory peerDirectory, PeerClients peerClients, Duration timeout) {
        this.peerDirectory = peerDirectory;
        this.peerClients = peerClients;
        this.timeout = timeout;
    }

    /** Records the current leader and voters. */
    void learn(PeerResponse.Metadata metadata) {
        preferredNodes = Stream.concat(
                        Stream.of(metadata.leader()), metadata.voters().stream().map(PeerDirectory::nodeOf))
                .toList();
        failedNanos.values().removeIf(nanos -> System.nanoTime() - nanos > MetadataCopy.AGE_MAX.toNanos());
    }

    /**
     * Tries one node after the other until the timeout.
     *
     * @param wait how long the voter may hold the request
     * @throws NoLeaderException if no voter has answered
     */
    <R extends PeerResponse> R ask(PeerRequest request, Duration wait, Class<R> type) {
        long deadline = System.nanoTime() + timeout.toNanos();
        var reasons = new TreeMap<String, String>();
        do {
            var address = nextAddress();
            if (reasons.containsKey(address)) {
                LockSupport.parkNanos(RETRY_NANOS);
            }
            var answer = peerClients
                    .ask(address, request, timeout.plus(wait).toMillis())
                    .exceptionally(failure -> new PeerResponse.Declined(String.valueOf(failure.getMessage())))
                    .join();
            if (type.isInstance(answer)) {
                failedNanos.remove(address);
                return type.cast(answer);
            }
            failedNanos.put(address, System.nanoTime());
            reasons.put(address, answer instanceof PeerResponse.Declined(var reason) ? reason : "unexpected response");
        } while (System.nanoTime() - deadline < 0 && !Thread.currentThread().isInterrupted());
        throw new NoLeaderException("no voter has answered this node: " + reasons);
    }

    /** The first address that has not failed, or the one that failed longest ago. Any node may have become a voter. */
    private String nextAddress() {
        var preferred = preferredNodes.stream()
                .map(peerDirectory::node)
                .filter(Objects::nonNull)
                .map(ClusterNode::address);
        return Stream.concat(preferred, peerDirectory.contactAddresses().stream())
                .min(Comparator.comparingLong(address -> failedNanos.getOrDefault(address, Long.MIN_VALUE)))
                .orElseThrow(() -> new NoLeaderException("this node knows no other node; set holdfast.cluster.join"));
    }
}

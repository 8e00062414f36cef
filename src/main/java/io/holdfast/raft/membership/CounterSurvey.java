package io.holdfast.raft.membership;

import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Asks the other nodes which {@linkplain ActivityCounters counter} they last heard from a restarted node. */
final class CounterSurvey {

    private static final long TIMEOUT_MILLIS = 2_000;

    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final PeerRequest.AskCounter request;
    private final long own;
    private final Map<String, Long> heard = new ConcurrentHashMap<>();

    /** @param own the peer's counter on this disk */
    CounterSurvey(PeerDirectory peerDirectory, PeerClients peerClients, String peer, long own) {
        this.peerDirectory = peerDirectory;
        this.peerClients = peerClients;
        this.request = new PeerRequest.AskCounter(peer);
        this.own = own;
    }

    /** Asks at all known addresses. The future never completes exceptionally. */
    CompletableFuture<Void> ask() {
        return CompletableFuture.allOf(
                peerDirectory.allAddresses().stream().map(this::ask).toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Boolean> ask(String address) {
        return peerClients
                .ask(address, request, TIMEOUT_MILLIS)
                .whenComplete((response, failure) -> {
                    // This node may be listed under a second address.
                    if (response instanceof PeerResponse.Counter(var node, long value)
                            && !node.equals(peerDirectory.self().node())) {
                        heard.put(node, value);
                    } else if (failure != null && PeerClients.isUnknownRequest(failure)) {
                        // No counter advances while a node below feature level 11 is a member.
                        heard.put(address, own);
                    }
                })
                .handle((_, failure) -> failure == null);
    }

    boolean hasResponse() {
        return !heard.isEmpty();
    }

    DiskVerdict verdict(Collection<String> members) {
        return DiskVerdict.of(own, Map.copyOf(heard), members);
    }
}

package io.holdfast.raft.membership;

import io.holdfast.raft.group.LocalGroups.Prepared;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerClients.NoAnswerException;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse.Acknowledged;
import io.holdfast.raft.peer.PeerResponse.Acknowledgement;
import io.holdfast.raft.peer.PeerResponse.Positions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether this node's disk lacks log entries that the node has acknowledged, because an older copy of the
 * disk was restored, or the disk has lost forced writes. Such a node must not vote: it could elect a leader without
 * these entries. Only other nodes can know, so they are asked when the node starts, before any group opens.
 *
 * <p>A node that cannot be reached then is asked until it answers. The log has grown by then, so what that node knew
 * <em>before the start</em> is compared with the disk <em>at the start</em>.
 */
final class AcknowledgementCheck {

    private static final long RPC_TIMEOUT_MILLIS = 2_000;

    /** Allows for clock drift between nodes. */
    private static final double DRIFT = 1.001;

    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final String peer;

    /** The groups as they were on disk at the start, by name. */
    private final Map<String, Prepared> atStart = new HashMap<>();

    /** The addresses of the nodes that have answered. */
    private final Set<String> answered = new HashSet<>();

    /** When the check at the start ended; no group was open before. */
    private long openedNanos;

    /** @param peer this node's peer id */
    AcknowledgementCheck(PeerDirectory peerDirectory, PeerClients peerClients, String peer, List<Prepared> groups) {
        this.peerDirectory = peerDirectory;
        this.peerClients = peerClients;
        this.peer = peer;
        for (var prepared : groups) {
            // Groups that the node has left need no check, because it rejoins them as a non-voter.
            if (prepared.isOnDisk() || prepared.isNew()) {
                atStart.put(prepared.group().name(), prepared);
            }
        }
    }

    /**
     * Queries all other nodes in parallel; returns a description of the missing entries, or null if none are known to
     * be missing.
     */
    @Nullable
    String missingAtStart() {
        var missing =
                missing(address -> ask(address).exceptionallyCompose(failure -> askEarlierVersion(address, failure)));
        openedNanos = System.nanoTime();
        return missing;
    }

    /**
     * Queries the nodes that have not responded yet, once. Nodes of earlier versions cannot report when they learned a
     * position.
     */
    @Nullable
    String missingLater() {
        return missing(address -> ask(address)
                .thenApply(this::learnedBeforeStart)
                .exceptionallyCompose(failure -> isUnknownRequest(failure)
                        ? CompletableFuture.completedFuture(List.of())
                        : CompletableFuture.failedFuture(failure)));
    }

    /** The addresses of the nodes that have not answered. */
    List<String> unanswered() {
        return peerDirectory.contactAddresses().stream()
                .filter(address -> !answered.contains(address))
                .toList();
    }

    private @Nullable String missing(Function<String, CompletableFuture<List<Acknowledgement>>> ask) {
        var asked = new LinkedHashMap<String, CompletableFuture<List<Acknowledgement>>>();
        unanswered().forEach(address -> asked.put(address, ask.apply(address)));
        for (var entry : asked.entrySet()) {
            var known = entry.getValue()
                    .handle((value, _) -> Optional.ofNullable(value))
                    .join();
            if (known.isPresent()) {
                answered.add(entry.getKey());
                for (var acknowledgement : known.get().reversed()) {
                    var missing = missing(acknowledgement);
                    if (missing != null) {
                        return missing;
                    }
                }
            }
        }
        return null;
    }

    private @Nullable String missing(Acknowledgement known) {
        var disk = atStart.get(known.group());
        if (disk != null && disk.lastIndex() < known.index()) {
            return "the log of " + known.group() + " ended at index " + disk.lastIndex()
                    + " at the start, but this node has acknowledged index " + known.index();
        }
        if (disk != null && disk.term() < known.term()) {
            return known.group() + " was in term " + disk.term()
                    + " at the start, but this node has acknowledged an entry of term " + known.term();
        }
        return null;
    }

    private CompletableFuture<List<Acknowledgement>> ask(String address) {
        return peerClients
                .ask(address, new PeerRequest.AskAcknowledged(peer), RPC_TIMEOUT_MILLIS)
                .thenApply(answer -> answer instanceof Acknowledged known ? known.acknowledgements() : List.of());
    }

    private CompletableFuture<List<Acknowledgement>> askEarlierVersion(String address, Throwable failure) {
        if (!isUnknownRequest(failure)) {
            return CompletableFuture.failedFuture(failure);
        }
        return peerClients
                .ask(address, new PeerRequest.AskPositions(peer), RPC_TIMEOUT_MILLIS)
                .thenApply(answer -> answer instanceof Positions known
                        ? known.positions().stream()
                                .map(one -> new Acknowledgement(one.group(), one.index(), 0, 0))
                                .toList()
                        : List.of());
    }

    private static boolean isUnknownRequest(Throwable failure) {
        return failure instanceof NoAnswerException || failure.getCause() instanceof NoAnswerException;
    }

    /**
     * Called after the response has arrived, and so after its ages were computed: positions learned after the start
     * are never accepted.
     */
    private List<Acknowledgement> learnedBeforeStart(List<Acknowledgement> known) {
        double runningMillis = DRIFT * (System.nanoTime() - openedNanos) / 1e6;
        return known.stream().filter(one -> one.ageMillis() > runningMillis).toList();
    }
}

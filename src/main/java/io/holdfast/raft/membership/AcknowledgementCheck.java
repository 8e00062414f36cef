package io.holdfast.raft.membership;

import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups.Prepared;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerClients.NoAnswerException;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerResponse.Position;
import io.holdfast.raft.peer.PeerResponse.Positions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether this node's disk lacks log entries that the node has acknowledged, because an older copy of the
 * disk was put back, or the disk has lost forced writes. Such a node must not vote: it could elect a leader without
 * these entries. Only other nodes can know, so they are asked when the node starts, before any group opens.
 *
 * <p>A node that cannot be reached then, but later, is asked as soon as it answers.
 */
final class AcknowledgementCheck {

    private static final long ASK_MILLIS = 2_000;
    private static final long ASK_AGAIN_MILLIS = 1_000;
    private static final int TIMES_MAX = 60;

    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final PeerRequest.AskPositions question;

    /** The last log index on disk at the start, by group. */
    private final Map<String, Long> atStart = new HashMap<>();

    /** The addresses of the nodes that have not answered. */
    private final Set<String> silent = new HashSet<>();

    /** @param peer this node's peer id */
    AcknowledgementCheck(PeerDirectory peerDirectory, PeerClients peerClients, String peer, List<Prepared> groups) {
        this.peerDirectory = peerDirectory;
        this.peerClients = peerClients;
        this.question = new PeerRequest.AskPositions(peer);
        for (var prepared : groups) {
            // A group that the node has left is opened again without a vote anyway.
            if (prepared.isOnDisk() || prepared.isNew()) {
                atStart.put(prepared.group().name(), prepared.lastIndex());
            }
        }
    }

    /** Asks all other nodes at once; returns what is missing, or null if nothing is, as far as anybody can tell. */
    @Nullable
    String missing() {
        var asked = new HashMap<String, CompletableFuture<PeerResponse>>();
        for (var address : peerDirectory.contactAddresses()) {
            asked.put(address, peerClients.ask(address, question, ASK_MILLIS));
        }
        String missing = null;
        for (var entry : asked.entrySet()) {
            var known = positions(entry.getValue());
            if (known == null) {
                silent.add(entry.getKey());
            } else if (missing == null) {
                missing = missing(known, atStart);
            }
        }
        return missing;
    }

    /**
     * Asks the nodes that did not answer until they do, for a minute at most; returns what is missing, or null.
     *
     * @param groups this node's replicas, which are open or about to open
     */
    @Nullable
    String missingLater(Supplier<List<LocalGroup>> groups) throws InterruptedException {
        for (int times = 0; times < TIMES_MAX && !silent.isEmpty(); times++) {
            Thread.sleep(ASK_AGAIN_MILLIS);
            for (var address : List.copyOf(silent)) {
                var known = positions(peerClients.ask(address, question, ASK_MILLIS));
                var missing = known == null ? null : missing(known, held(groups.get()));
                if (missing != null) {
                    return missing;
                }
                if (known != null) {
                    silent.remove(address);
                }
            }
        }
        return null;
    }

    /** What the node knows, which is nothing if its version does not know the question; null if it did not answer. */
    private static @Nullable Positions positions(CompletableFuture<PeerResponse> answer) {
        return answer.handle((value, failure) -> value instanceof Positions known
                        ? known
                        : value != null || failure instanceof NoAnswerException ? new Positions(List.of()) : null)
                .join();
    }

    private Map<String, Long> held(List<LocalGroup> groups) {
        var held = new HashMap<>(atStart);
        for (var group : groups) {
            var here = group.division();
            if (here != null && group.isMember()) {
                held.put(group.name(), here.getRaftLog().getFlushIndex());
            }
        }
        return held;
    }

    private static @Nullable String missing(Positions known, Map<String, Long> held) {
        for (Position position : known.positions()) {
            var end = held.get(position.group());
            if (end != null && end < position.index()) {
                return "the log of " + position.group() + " ends at index " + end
                        + ", but this node has acknowledged index " + position.index();
            }
        }
        return null;
    }
}

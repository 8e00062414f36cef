package io.holdfast.raft.membership;

import static io.holdfast.raft.peer.PeerClients.expect;

import io.holdfast.disk.Identity;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.LocalGroups.Prepared;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerResponse.Acknowledged;
import io.holdfast.raft.peer.PeerResponse.Acknowledgement;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether this node's disk lacks log entries that the node has acknowledged, because an older copy of the
 * disk was restored, or the disk has lost forced writes. Such a node must not vote: it could elect a leader without
 * these entries. Only other nodes can know, so they are asked when the node starts, before any group opens.
 *
 * <p>A node that cannot be reached then is asked until it answers. The log has grown by then, so what that node knew
 * <em>before the start</em> is compared with the disk <em>at the start</em>.
 *
 * <p>A disk on which this node is the only member of the coordination group needs no vote to lead. It must have every
 * committed entry of that group, so it is also compared with the positions of all registered peers.
 */
final class AcknowledgementCheck {

    private static final long RPC_TIMEOUT_MILLIS = 2_000;

    /** The first connection of a starting process may need the whole timeout. */
    private static final int ATTEMPTS_AT_START = 2;

    /** Allows for clock drift between nodes. */
    private static final double DRIFT = 1.001;

    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final String peer;
    private final String clusterId;
    private final PeerRequest.Introduce introduce;

    /** The addresses of the other members of the groups on disk, by node. */
    private final Map<String, String> members = new TreeMap<>();

    /** The groups as they were on disk at the start, by name. */
    private final Map<String, Prepared> atStart = new HashMap<>();

    /** The addresses of the nodes that have answered. */
    private final Set<String> answered = new HashSet<>();

    /** When the check at the start ended; no group was open before. */
    private long openedNanos;

    AcknowledgementCheck(NodeSetup setup, PeerClients peerClients, Identity self, List<Prepared> groups) {
        this.peerDirectory = setup.members();
        this.peerClients = peerClients;
        this.peer = self.peer();
        this.clusterId = self.clusterId();
        this.introduce = new PeerRequest.Introduce(setup.cluster().name(), self.node(), self.birth());
        for (var prepared : groups) {
            // Groups that the node has left need no check, because it rejoins them as a non-voter.
            if (prepared.isOnDisk() || prepared.isNew()) {
                atStart.put(prepared.group().name(), prepared);
            }
            for (var member : prepared.members()) {
                members.put(PeerDirectory.nodeOf(member.getId().toString()), peerDirectory.addressOf(member));
            }
        }
        members.remove(self.node());
    }

    /**
     * Queries all other nodes in parallel; returns a description of the missing entries, or null if none are known to
     * be missing.
     */
    @Nullable
    String missingAtStart() {
        String missing = null;
        for (int attempt = 0; attempt < ATTEMPTS_AT_START && missing == null; attempt++) {
            missing = missing(this::ask);
        }
        openedNanos = System.nanoTime();
        return missing;
    }

    /** Queries the nodes that have not responded yet, once. */
    @Nullable
    String missingLater() {
        return missing(address -> ask(address).thenApply(this::learnedBeforeStart));
    }

    /** The other members of the groups on disk, except those that are known to be removed. */
    Set<String> members() {
        return members.keySet();
    }

    /** Whether no further answer is expected. The disk of a node without peers may predate them. */
    boolean isComplete() {
        return !answered.isEmpty() && unanswered(members.values().stream()).isEmpty();
    }

    /** Asks the nodes that have answered which members were removed, or have moved, while this node was down. */
    void updateMembers() {
        for (var address : answered) {
            var answer = peerClients
                    .ask(address, introduce, RPC_TIMEOUT_MILLIS)
                    .handle((value, _) -> value)
                    .join();
            if (answer instanceof PeerResponse.Introduction introduction) {
                for (var row : introduction.knownNodes()) {
                    members.computeIfPresent(
                            row.node(),
                            (_, _) -> row.standing() == NodeRecord.Status.REMOVED
                                    ? null
                                    : row.place().address());
                }
            }
        }
    }

    private List<String> unanswered(Stream<String> addresses) {
        return addresses
                .distinct()
                .filter(address -> !answered.contains(address))
                .toList();
    }

    private @Nullable String missing(Function<String, CompletableFuture<List<Acknowledgement>>> ask) {
        var asked = new LinkedHashMap<String, CompletableFuture<List<Acknowledgement>>>();
        unanswered(Stream.concat(members.values().stream(), peerDirectory.contactAddresses().stream()))
                .forEach(address -> asked.put(address, ask.apply(address)));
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
            return "the log of " + known.group() + " ended at index " + disk.lastIndex() + " at the start, but index "
                    + known.index() + " was acknowledged";
        }
        if (disk != null && disk.term() < known.term()) {
            return known.group() + " was in term " + disk.term() + " at the start, but an entry of term " + known.term()
                    + " was acknowledged";
        }
        return null;
    }

    private CompletableFuture<List<Acknowledgement>> ask(String address) {
        var own = positionsOf(peer, address);
        return isSoleMember() ? concat(own, coordinationPositions(address)) : own;
    }

    private boolean isSoleMember() {
        var disk = atStart.get(LocalGroups.COORDINATION);
        return disk != null
                && disk.members().size() == 1
                && disk.members().getFirst().getId().toString().equals(peer);
    }

    /** The positions of all registered peers in the coordination group; none if the node is in another cluster. */
    private CompletableFuture<List<Acknowledgement>> coordinationPositions(String address) {
        return peerClients
                .ask(address, introduce, RPC_TIMEOUT_MILLIS)
                .thenApply(answer -> expect(PeerResponse.Introduction.class, answer))
                .thenApply(other -> other.clusterId().equals(clusterId) ? other.knownNodes() : List.<NodeRecord>of())
                .thenCompose(rows -> rows.stream()
                        .map(row -> positionsOf(row.peer(), address))
                        .reduce(CompletableFuture.completedFuture(List.of()), AcknowledgementCheck::concat))
                .thenApply(all -> all.stream()
                        .filter(one -> one.group().equals(LocalGroups.COORDINATION))
                        .toList());
    }

    private static CompletableFuture<List<Acknowledgement>> concat(
            CompletableFuture<List<Acknowledgement>> first, CompletableFuture<List<Acknowledgement>> second) {
        return first.thenCombine(
                second,
                (some, more) -> Stream.concat(some.stream(), more.stream()).toList());
    }

    private CompletableFuture<List<Acknowledgement>> positionsOf(String whose, String address) {
        return peerClients
                .ask(address, new PeerRequest.AskAcknowledged(whose), RPC_TIMEOUT_MILLIS)
                .thenApply(answer -> expect(Acknowledged.class, answer).acknowledgements());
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

package io.holdfast.raft.membership;

import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest.ReportPositions;
import io.holdfast.raft.peer.PeerResponse.Position;
import io.holdfast.raft.peer.PeerResponse.Positions;
import io.holdfast.raft.ratis.PeerContacts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * How much of each group's log the other nodes have acknowledged, as far as this node knows: nodes report it to each
 * other every few seconds, a leader knows it of its followers, and these know that a leader has what it has committed.
 * Only committed entries count, since others may be replaced. {@link AcknowledgementCheck} asks for it when a node
 * starts.
 */
public final class AcknowledgedPositions {

    private static final long REPORT_MILLIS = 5_000;
    private static final long PATIENCE_MILLIS = 2_000;

    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final Supplier<List<LocalGroup>> groups;

    /** What is known of each peer: the log index by group. */
    private final Map<String, Map<String, Long>> known = new ConcurrentHashMap<>();

    private long reportedMillis = Long.MIN_VALUE / 2;

    AcknowledgedPositions(PeerDirectory peerDirectory, PeerClients peerClients, Supplier<List<LocalGroup>> groups) {
        this.peerDirectory = peerDirectory;
        this.peerClients = peerClients;
        this.groups = groups;
    }

    /** Notes the positions of leaders, and reports this node's own to all others when it is time; called about every second. */
    void tick(String peer, long nowMillis) {
        groups.get().forEach(this::noteLeader);
        if (nowMillis - reportedMillis < REPORT_MILLIS) {
            return;
        }
        reportedMillis = nowMillis;
        var own = new ArrayList<Position>();
        for (var group : groups.get()) {
            var here = group.division();
            if (here != null && group.isMember()) {
                var log = here.getRaftLog();
                own.add(new Position(group.name(), Math.min(log.getFlushIndex(), log.getLastCommittedIndex())));
            }
        }
        if (!own.isEmpty()) {
            var report = new ReportPositions(peer, own);
            for (var other : peerDirectory.others()) {
                var unused = peerClients.ask(other.address(), report, PATIENCE_MILLIS);
            }
        }
    }

    /** A leader commits only what it has forced to disk itself. */
    private void noteLeader(LocalGroup group) {
        var here = group.division();
        var leader = here == null ? null : here.getInfo().getLeaderId();
        if (here == null || leader == null || leader.equals(here.getId())) {
            return;
        }
        long committed = here.getRaftLog().getLastCommittedIndex();
        if (leader.equals(here.getInfo().getLeaderId())) {
            known.computeIfAbsent(leader.toString(), _ -> new ConcurrentHashMap<>())
                    .merge(group.name(), committed, Math::max);
        }
    }

    /** A node that has put back an older disk may report before it asks, so a position never goes back. */
    public void heard(ReportPositions report) {
        var positions = known.computeIfAbsent(report.peer(), _ -> new ConcurrentHashMap<>());
        positions
                .keySet()
                .retainAll(report.positions().stream().map(Position::group).toList());
        report.positions().forEach(position -> positions.merge(position.group(), position.index(), Math::max));
    }

    /** What this node knows of the peer's positions. */
    public Positions of(String peer) {
        groups.get().forEach(this::noteLeader);
        var positions = new HashMap<>(known.getOrDefault(peer, Map.of()));
        for (var group : groups.get()) {
            var here = group.division();
            if (here == null || !group.leads()) {
                continue;
            }
            long committed = here.getRaftLog().getLastCommittedIndex();
            for (var contact : PeerContacts.ofMembers(here)) {
                if (contact.peer().equals(peer)) {
                    positions.merge(group.name(), Math.min(contact.matchIndex(), committed), Math::max);
                }
            }
        }
        return new Positions(positions.entrySet().stream()
                .map(entry -> new Position(entry.getKey(), entry.getValue()))
                .toList());
    }
}

package io.holdfast.raft.membership;

import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.peer.PeerRequest.ReportPositions;
import io.holdfast.raft.peer.PeerResponse.Acknowledged;
import io.holdfast.raft.peer.PeerResponse.Acknowledgement;
import io.holdfast.raft.peer.PeerResponse.Position;
import io.holdfast.raft.ratis.LeaderPosition;
import io.holdfast.raft.ratis.PeerContacts;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * How much of each group's log the other nodes have acknowledged, as far as this node knows: nodes report it to each
 * other every few seconds, a leader knows its followers' positions, and followers know that the leader has all
 * committed entries. Only committed entries count, since others may be replaced. {@link AcknowledgementCheck} asks for
 * it when a node starts.
 */
public final class AcknowledgedPositions {

    /**
     * The number of earlier positions to keep. A node whose query is delayed needs the positions from before its
     * start, and queries within seconds of reconnecting.
     */
    private static final int HISTORY = 32;

    private record Observation(long index, long term, long nanos) {}

    private record Received(ReportPositions report, long nanos) {}

    private final Supplier<List<LocalGroup>> groups;

    /** The positions of each peer by group, in ascending order. Guarded by this object. */
    private final Map<String, Map<String, Deque<Observation>>> known = new HashMap<>();

    /** The reports that are not recorded yet, by peer. Recording reads the log, which may wait for the disk. */
    private final Map<String, Received> received = new ConcurrentHashMap<>();

    AcknowledgedPositions(Supplier<List<LocalGroup>> groups) {
        this.groups = groups;
    }

    /**
     * Records the peer positions known to the local replicas; called several times a second, because a deposed leader
     * forgets them.
     */
    void observe() {
        received.forEach((peer, one) -> {
            record(one.report(), one.nanos());
            received.remove(peer, one);
        });
        for (var group : groups.get()) {
            var here = group.division();
            if (here != null) {
                observeLeader(group.name(), here);
                observeFollowers(group.name(), here);
            }
        }
    }

    /** A leader commits only what it has forced to disk itself. */
    private void observeLeader(String group, RaftServer.Division here) {
        var info = here.getInfo();
        long term = info.getCurrentTerm();
        var leader = info.getLeaderId();
        long committed = here.getRaftLog().getLastCommittedIndex();
        if (leader != null
                && !leader.equals(here.getId())
                && leader.equals(info.getLeaderId())
                && term == info.getCurrentTerm()) {
            note(leader.toString(), group, new Observation(committed, termAt(here, committed), System.nanoTime()));
        }
    }

    private void observeFollowers(String group, RaftServer.Division here) {
        var position = LeaderPosition.of(here);
        if (position == null) {
            return;
        }
        for (var contact : PeerContacts.of(here)) {
            long index = Math.min(contact.matchIndex(), position.commitIndex());
            long heardNanos = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(contact.millis());
            note(contact.peer(), group, new Observation(index, termAt(here, index), heardNanos));
        }
    }

    /** The term of a committed entry; 0 if unknown. */
    private static long termAt(RaftServer.@Nullable Division here, long index) {
        if (here == null
                || here.getInfo().getLifeCycleState().isClosingOrClosed()
                || index < 0
                || index > here.getRaftLog().getLastCommittedIndex()
                || index <= here.getRaftLog().getSnapshotIndex()) {
            return 0;
        }
        var entry = here.getRaftLog().getTermIndex(index);
        return entry == null ? 0 : entry.getTerm();
    }

    /**
     * A node restored from an older disk may report its position before it queries it, so a position never decreases.
     */
    private synchronized void note(String peer, String group, Observation learned) {
        if (learned.index() < 0) {
            return;
        }
        var history = known.computeIfAbsent(peer, _ -> new HashMap<>()).computeIfAbsent(group, _ -> new ArrayDeque<>());
        if (history.isEmpty() || history.getLast().index() < learned.index()) {
            history.addLast(learned);
            if (history.size() > HISTORY) {
                history.removeFirst();
            }
        }
    }

    /** This node's own positions; null if it is a member of no group. */
    public @Nullable ReportPositions own() {
        String peer = null;
        var own = new ArrayList<Position>();
        for (var group : groups.get()) {
            var here = group.division();
            if (here != null && group.isMember()) {
                peer = here.getId().toString();
                var log = here.getRaftLog();
                own.add(new Position(group.name(), Math.min(log.getFlushIndex(), log.getLastCommittedIndex())));
            }
        }
        return peer == null ? null : new ReportPositions(peer, own);
    }

    /** Accepts a report, without blocking. */
    public void heard(ReportPositions report) {
        received.put(report.peer(), new Received(report, System.nanoTime()));
    }

    /** Records a report, and forgets the groups that the peer has left. */
    private void record(ReportPositions report, long nanos) {
        retain(report.peer(), report.positions().stream().map(Position::group).toList());
        var divisions = new HashMap<String, RaftServer.@Nullable Division>();
        groups.get().forEach(group -> divisions.put(group.name(), group.division()));
        for (var position : report.positions()) {
            long term = termAt(divisions.get(position.group()), position.index());
            note(report.peer(), position.group(), new Observation(position.index(), term, nanos));
        }
    }

    private synchronized void retain(String peer, List<String> names) {
        known.computeIfAbsent(peer, _ -> new HashMap<>()).keySet().retainAll(names);
    }

    /** The recorded positions of the peer, with their ages. */
    public Acknowledged historyOf(String peer) {
        observe();
        var all = new ArrayList<Acknowledgement>();
        synchronized (this) {
            long now = System.nanoTime();
            known.getOrDefault(peer, Map.of())
                    .forEach((group, history) -> history.forEach(learned -> all.add(new Acknowledgement(
                            group,
                            learned.index(),
                            learned.term(),
                            TimeUnit.NANOSECONDS.toMillis(now - learned.nanos())))));
        }
        return new Acknowledged(all);
    }
}

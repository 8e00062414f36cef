package io.holdfast.raft.ratis;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Detects a leader that contradicts what this replica has committed. Raft rules that out, unless other voters have
 * lost or rolled back their disks. Ratis would reject the leader's entries forever, without reporting an error.
 */
final class CommittedEntries {

    private CommittedEntries() {}

    /** Describes the first committed entry whose term differs in the request; null if there is none. */
    static @Nullable String conflict(RaftServer.Division group, AppendEntriesRequestProto request) {
        if (request.getLeaderTerm() < group.getInfo().getCurrentTerm()) {
            return null; // a deposed leader may have entries that were never committed
        }
        long committed = group.getRaftLog().getLastCommittedIndex();
        var conflict = request.hasPreviousLog()
                ? conflict(group, committed, TermIndex.valueOf(request.getPreviousLog()), request.getLeaderTerm())
                : null;
        for (var entry : request.getEntriesList()) {
            if (conflict != null || entry.getIndex() > committed) {
                break;
            }
            conflict = conflict(group, committed, TermIndex.valueOf(entry), request.getLeaderTerm());
        }
        return conflict;
    }

    private static @Nullable String conflict(
            RaftServer.Division group, long committed, TermIndex theirs, long leaderTerm) {
        var own = theirs.getIndex() <= committed ? termIndex(group, theirs.getIndex()) : null;
        // The term is read again, because a later leader may have committed the entry meanwhile.
        return own == null
                        || own.getTerm() == theirs.getTerm()
                        || leaderTerm < group.getInfo().getCurrentTerm()
                ? null
                : "entry " + own.getIndex() + " was committed here in term " + own.getTerm()
                        + ", but the leader has it from term " + theirs.getTerm();
    }

    /** Check the snapshot first: the log may still contain obsolete entries from before the snapshot was installed. */
    private static @Nullable TermIndex termIndex(RaftServer.Division group, long index) {
        var snapshot = group.getStateMachine().getLatestSnapshot();
        long covered = Math.max(
                snapshot == null ? -1 : snapshot.getIndex(), group.getRaftLog().getSnapshotIndex());
        if (index > covered) {
            return group.getRaftLog().getTermIndex(index);
        }
        return snapshot != null && snapshot.getIndex() == index ? snapshot.getTermIndex() : null;
    }
}

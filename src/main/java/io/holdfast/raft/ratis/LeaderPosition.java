package io.holdfast.raft.ratis;

import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * The term, commit index and configuration of a leader, all from one term in which this node led.
 *
 * <p>Ratis' getters take no lock, and another thread can change the role and the term between any two calls. A node that
 * reads its role first and its term second may pair "leader" with the term of its successor. Code that needs both gets
 * them here.
 */
public record LeaderPosition(long term, long commitIndex, RaftConfiguration configuration) {

    /**
     * Returns null unless this node leads and has applied the first entry of its term. Ratis gives up the role before it
     * raises the term, so the term is read before the role and again after everything else.
     */
    public static @Nullable LeaderPosition of(RaftServer.@Nullable Division here) {
        if (here == null) {
            return null;
        }
        var info = here.getInfo();
        long term = info.getCurrentTerm();
        if (!info.isLeaderReady()) {
            return null;
        }
        var position = new LeaderPosition(term, here.getRaftLog().getLastCommittedIndex(), here.getRaftConf());
        return info.getCurrentTerm() == term ? position : null;
    }
}

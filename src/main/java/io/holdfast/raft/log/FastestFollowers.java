package io.holdfast.raft.log;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Knows which followers of a group were the first to acknowledge its newest entries. A commit needs only so many of them
 * as make a majority with the leader. The others can be sent several entries at a time, which saves them and the leader
 * a message and a forced write for each (thrifty replication). This decides only when an entry is sent, never whether it
 * is committed.
 *
 * @param <F> what stands for a follower
 */
public final class FastestFollowers<F> {

    /** For so long after a read at a follower, all followers get each entry at once: reads wait for them. */
    static final long READ_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private record Position<F>(F follower, long index) {}

    /** The highest index first; of equal ones, that which was acknowledged first. */
    private final List<Position<F>> ranking = new ArrayList<>();

    private long readNanos;
    private boolean wasRead;

    /** Records that a voter has all entries up to this index. */
    public synchronized void acknowledged(F follower, long index) {
        int rank = rankOf(follower);
        if (rank >= 0) {
            if (ranking.get(rank).index() == index) {
                return;
            }
            ranking.remove(rank);
        }
        int ahead = 0;
        while (ahead < ranking.size() && ranking.get(ahead).index() >= index) {
            ahead++;
        }
        ranking.add(ahead, new Position<>(follower, index));
    }

    public synchronized void remove(F follower) {
        ranking.removeIf(position -> position.follower().equals(follower));
    }

    /**
     * Records that a follower is about to answer a read from its own replica.
     *
     * @return the followers for which entries may have been held back until now
     */
    public synchronized List<F> readAtFollower(long nowNanos) {
        var delayed = isRead(nowNanos)
                ? List.<F>of()
                : ranking.stream().map(Position::follower).toList();
        readNanos = nowNanos;
        wasRead = true;
        return delayed;
    }

    private boolean isRead(long nowNanos) {
        return wasRead && nowNanos - readNanos < READ_NANOS;
    }

    /**
     * Whether entries for this follower can wait, because those ahead of it make a majority with the leader.
     *
     * @param voters the size of the group, with the leader
     */
    public synchronized boolean canWait(F follower, int voters, long nowNanos) {
        return rankOf(follower) >= voters / 2 && !isRead(nowNanos);
    }

    private int rankOf(F follower) {
        for (int rank = 0; rank < ranking.size(); rank++) {
            if (ranking.get(rank).follower().equals(follower)) {
                return rank;
            }
        }
        return -1;
    }
}

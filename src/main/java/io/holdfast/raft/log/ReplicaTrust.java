package io.holdfast.raft.log;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.ReplicaVerdict;
import io.holdfast.raft.storage.Divergence;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Tracks which operations a replica may perform, depending on whether its state has been verified. Thread-safe. */
public final class ReplicaTrust {

    private final AtomicReference<@Nullable Divergence> divergence = new AtomicReference<>();

    /** The last log index found on disk at startup; -1 once the state has been compared up to that index. */
    private volatile long uncomparedIndex = -1;

    private volatile boolean awaitsNodes;

    /** Withholds responses until the entries up to this index, which were read from disk, have been compared. */
    public void awaitComparison(long lastIndex) {
        uncomparedIndex = lastIndex;
    }

    /** The index up to which the replica has to be compared before it answers; -1 if it need not be. */
    public long uncomparedIndex() {
        return uncomparedIndex;
    }

    /** Records that the startup comparison has finished, regardless of its verdict. */
    public void compared() {
        uncomparedIndex = -1;
    }

    /** Keeps the replica out of consensus while it is not known whether its disk is an older copy. */
    public void awaitNodes(boolean awaits) {
        awaitsNodes = awaits;
    }

    /** Takes the replica out of service permanently. The first cause is kept. */
    public void revoke(Divergence cause) {
        divergence.compareAndSet(null, cause);
    }

    /** Null unless the replica has been taken out of service. */
    public @Nullable Divergence divergence() {
        return divergence.get();
    }

    /** Whether the replica's state may be served: to clients, in a backup, or as a snapshot for another replica. */
    public boolean mayAnswer() {
        return uncomparedIndex < 0 && divergence.get() == null;
    }

    /**
     * Whether the replica may vote and accept entries. A diverged replica may, since its group would otherwise lose a
     * voter. A replica in conflict with its leader may not: its log may be the only copy of acknowledged entries.
     */
    public boolean mayParticipate() {
        var known = divergence.get();
        return !awaitsNodes && (known == null || known.verdict() != ReplicaVerdict.CONFLICTING);
    }

    /** Throws a {@link NoLeaderException} unless the replica {@link #mayAnswer may answer}. */
    public void requireToAnswer() {
        requireNotRevoked();
        if (uncomparedIndex >= 0) {
            throw new NoLeaderException("this node has restarted, and is comparing its state with the other nodes");
        }
    }

    /** Throws a {@link NoLeaderException} if the replica has been taken out of service. */
    public void requireNotRevoked() {
        if (divergence.get() != null) {
            throw new NoLeaderException("the state of this node differs from that of the others; use another node");
        }
    }
}

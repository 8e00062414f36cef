package io.holdfast.raft.log;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.ReplicaVerdict;
import io.holdfast.cluster.TrustLevel;
import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.raft.storage.Divergence;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/** Tracks the evidence against a local replica, and derives its {@link TrustLevel}. Thread-safe. */
public final class ReplicaTrust {

    private final AtomicReference<@Nullable Divergence> divergence = new AtomicReference<>();

    /** The last log index found on disk at startup; -1 once the state has been compared up to that index. */
    private volatile long uncomparedIndex = -1;

    private volatile boolean awaitsNodes;
    private volatile boolean isDisputed;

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

    /** Records whether another replica differs without a majority for either. */
    public void disputed(boolean disputed) {
        isDisputed = disputed;
    }

    /** Checks an entry of the local log; a damaged one takes the replica out of service. */
    EntryChecksum check(LogEntryProto entry) {
        var checksum = EntryChecksum.of(entry);
        if (checksum == EntryChecksum.INVALID) {
            revoke(new Divergence(
                    ReplicaVerdict.DIVERGED,
                    "entry " + entry.getIndex() + " does not match the checksum of its proposer"));
        }
        return checksum;
    }

    /** {@linkplain #check Checks} the entries, and returns whether another replica may copy them. */
    public boolean maySend(List<LogEntryProto> entries) {
        for (var entry : entries) {
            var checksum = check(entry);
            if (checksum == EntryChecksum.INVALID
                    || (checksum == EntryChecksum.ABSENT && !permits(Duty.SEND_UNCHECKED_ENTRY))) {
                return false;
            }
        }
        return true;
    }

    /** Takes the replica out of service permanently. The first cause is kept. */
    public void revoke(Divergence cause) {
        divergence.compareAndSet(null, cause);
    }

    /** Null unless the replica has been taken out of service. */
    public @Nullable Divergence divergence() {
        return divergence.get();
    }

    public TrustLevel level() {
        if (awaitsNodes) {
            return TrustLevel.EXCLUDED;
        }
        var known = divergence.get();
        if (known != null) {
            return TrustLevel.of(known.verdict());
        }
        if (uncomparedIndex >= 0) {
            return isDisputed ? TrustLevel.DISTRUSTED : TrustLevel.UNCOMPARED;
        }
        return isDisputed ? TrustLevel.DISPUTED : TrustLevel.TRUSTED;
    }

    public boolean permits(Duty duty) {
        return level().permits(duty);
    }

    /** Throws a {@link NoLeaderException} unless the replica may serve. */
    public void requireToAnswer() {
        requireNotRevoked();
        if (!permits(Duty.SERVE)) {
            throw new NoLeaderException("this node has restarted, and is comparing its state with the other nodes");
        }
    }

    /** Throws a {@link NoLeaderException} if the replica has been taken out of service. */
    public void requireNotRevoked() {
        if (divergence.get() != null || level() == TrustLevel.DISTRUSTED) {
            throw new NoLeaderException("the state of this node differs from that of the others; use another node");
        }
    }
}

package io.holdfast.raft.log;

import io.holdfast.raft.storage.FullCheck;
import io.holdfast.raft.storage.ReplicaSnapshots;
import io.holdfast.raft.storage.RunningHash;
import io.holdfast.replica.EntryOutcome;
import io.holdfast.replica.LogEntry;
import io.holdfast.session.SessionCommand;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/** The hashes by which a replica is compared with others: the running hash, and the last full check. */
public final class ReplicaHashes {

    private final ReplicaSnapshots snapshots;
    private final AppliedState state;
    private volatile @Nullable FullCheck fullCheck;

    ReplicaHashes(ReplicaSnapshots snapshots, AppliedState state) {
        this.snapshots = snapshots;
        this.state = state;
    }

    public RunningHash running() {
        return snapshots.runningHash();
    }

    /** The latest full check started since the state was loaded; null if there is none. */
    public @Nullable FullCheck fullCheck() {
        return fullCheck;
    }

    /** Called on the applying thread after each entry. */
    void applied(LogEntryProto logged, LogEntry entry, EntryOutcome outcome) {
        var bytes = logged.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
        running().add(logged.getIndex(), bytes, outcome.outcomes());
        for (var request : entry.requests()) {
            if (request.command() instanceof SessionCommand.VerifyReplicas verify) {
                var replica = state.onApplyThread();
                running().checked(replica.last().millis(), verify.restartsHash());
                discardFullCheck();
                fullCheck = snapshots.beginFullCheck(replica, state.stores().current(), TermIndex.valueOf(logged));
            }
        }
    }

    /** Called before the state is replaced or closed. */
    void discardFullCheck() {
        var last = fullCheck;
        fullCheck = null;
        if (last != null) {
            last.close();
        }
    }
}

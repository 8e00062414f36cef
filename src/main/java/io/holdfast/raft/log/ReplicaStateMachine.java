package io.holdfast.raft.log;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.concurrent.PlatformThreads;
import io.holdfast.disk.DurableIndex;
import io.holdfast.disk.LogFiles;
import io.holdfast.raft.config.ConsensusProperties;
import io.holdfast.raft.storage.BackgroundSnapshots;
import io.holdfast.raft.storage.LogBudget;
import io.holdfast.raft.storage.ReplicaSnapshots;
import io.holdfast.raft.storage.SnapshotStorage;
import io.holdfast.raft.storage.SnapshotTrigger;
import io.holdfast.raft.storage.SyncTimer;
import io.holdfast.replica.EntryOutcome;
import io.holdfast.replica.LogEntry;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.ClientInvocationId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Ratis state machine of a replica. Entries are applied synchronously, on the one thread that Ratis has for this,
 * because a snapshot waits for all entries in progress. A broken invariant or an unreadable entry causes an exception,
 * which closes the server: a node must not continue with a state that may differ from that of the others. See
 * docs/internals/ratis.md.
 */
public final class ReplicaStateMachine extends BaseStateMachine {

    /** Callbacks for events of the group. */
    public interface Listener {

        /** Called on the applying thread, after each entry. */
        void applied(LogEntry entry, EntryOutcome entryOutcome);

        /** Called on the applying thread, after the first entry of this node's term was applied. */
        void leading();

        /** Called when this node stops leading. */
        void steppedDown();

        /** The batch that this node proposed with this call; null if another node proposed the entry. */
        @Nullable
        ProposalBatch takeBatch(ClientInvocationId invocation);

        /** Whether the batch may be appended now. Called while the log is locked, so that the term cannot change. */
        boolean mayAppend(ProposalBatch batch);

        /** Called when the leader, term or membership has changed. */
        void changed();

        /** Appends an empty entry if this node leads, so that there is something new to take a snapshot of. */
        void appendTimeEntry();

        /** Called after this node has taken a snapshot. */
        void snapshotTaken(long index, String digest);
    }

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaStateMachine.class);
    private static final String REMEDY =
            "restart the node, and if this recurs, see docs/operate/recovery.md#a-log-entry-stops-the-nodes";
    private static final long SNAPSHOT_TIMEOUT_MILLIS = 60_000;
    private static final long POLL_NANOS = 20_000_000;
    private static final long STORE_MILLIS = 200;
    private static final CompletableFuture<Message> DONE = CompletableFuture.completedFuture(Message.EMPTY);

    private final String groupName;
    private final SnapshotStorage storage;
    private final Codec codec;
    private final AppliedState state;
    private final DurableIndex durableIndex;
    private final SyncTimer syncs;
    private final Listener listener;
    private final Consumer<Throwable> logFailed;
    private final ReplicaSnapshots snapshots;
    private final BackgroundSnapshots background;

    private final FollowerTransfers followerTransfers = new FollowerTransfers();
    private final ReplicaHashes hashes;
    private @Nullable SnapshotTrigger snapshotTrigger;

    /**
     * Settings and callbacks for what the group keeps on disk.
     *
     * @param budget how much disk space the logs of all groups may take
     * @param logFailed receives the cause when the log cannot be written; the node must then exit
     */
    public record Disk(
            ConsensusProperties tuning,
            LogBudget budget,
            DurableIndex durableIndex,
            SyncTimer syncs,
            Consumer<Throwable> logFailed) {}

    public ReplicaStateMachine(String groupName, Codec codec, AppliedState state, Listener listener, Disk disk) {
        this.groupName = groupName;
        this.codec = codec;
        this.syncs = disk.syncs();
        this.state = state;
        this.durableIndex = disk.durableIndex();
        this.listener = listener;
        this.logFailed = disk.logFailed();
        this.storage = new SnapshotStorage(state.stores().areOnDisk());
        this.snapshots = new ReplicaSnapshots(codec, storage, state.feed()::last);
        this.hashes = new ReplicaHashes(snapshots, state);
        this.background = new BackgroundSnapshots(
                snapshots,
                storage,
                listener::snapshotTaken,
                this::purge,
                new BackgroundSnapshots.Policy(
                        disk.tuning().snapshotThreshold(),
                        disk.tuning().purgeGap(),
                        state.stores().tolerance()),
                disk.budget());
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage) throws IOException {
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            super.initialize(server, group, raftStorage);
                            storage.init(raftStorage);
                            state.stores()
                                    .place(raftStorage.getStorageDir().getRoot().toPath());
                            snapshotTrigger = new SnapshotTrigger(
                                            state.stores(),
                                            storage,
                                            background::tolerance,
                                            background::isDueForLog,
                                            () -> wantSnapshot(server))
                                    .start();
                            load();
                        },
                        IOException.class);
    }

    /**
     * Requests a snapshot even if the group is idle. If nothing was applied since the last one, an entry is appended
     * first.
     */
    private void wantSnapshot(RaftServer server) {
        if (getLastAppliedTermIndex().getIndex() <= background.last()) {
            listener.appendTimeEntry();
            return;
        }
        background.want();
        var unused = server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                        ClientId.randomId(), server.getId(), getGroupId(), 0, SNAPSHOT_TIMEOUT_MILLIS, 1))
                .whenComplete((_, _) -> background.answered());
    }

    /**
     * Returns the file of a snapshot that covers everything up to this index, which has been applied here; takes one
     * if there is none. Thread-safe.
     */
    public Path snapshotSince(long index, long deadlineNanos) {
        while (background.last() < index) {
            if (System.nanoTime() - deadlineNanos >= 0 || Thread.currentThread().isInterrupted()) {
                throw new NoLeaderException("this node could not take a snapshot in time");
            }
            if (!background.isUnderWay()) {
                wantSnapshot(getServer().join());
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return Objects.requireNonNull(storage.getLatestSnapshot()).getFile().getPath();
    }

    /**
     * Shared by the group's log appenders, which Ratis creates, and which have no other access to Holdfast's
     * components.
     */
    public FollowerTransfers followerTransfers() {
        return followerTransfers;
    }

    public ReplicaHashes hashes() {
        return hashes;
    }

    public ReplicaTrust trust() {
        return state.trust();
    }

    private void purge(long index) {
        try {
            var unused =
                    getServer().join().getDivision(getGroupId()).getRaftLog().purge(index);
        } catch (IOException e) {
            LOG.debug("the group is closed; its log will be purged later", e);
        }
    }

    /** Called when a snapshot has been received, before Ratis deletes the local ones and purges the log. */
    @Override
    public void pause() {
        background.settle();
        storage.forceReceived();
        if (getLifeCycleState() == LifeCycle.State.RUNNING) {
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }
    }

    @Override
    public void reinitialize() throws IOException {
        durableIndex.forgetTruncations();
        storage.loadLatestSnapshot();
        snapshots.force();
        load();
        if (getLifeCycleState() == LifeCycle.State.PAUSED) {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }
    }

    private void load() throws IOException {
        var latest = storage.loadLatestSnapshot();
        var stores = state.stores();
        if (latest == null && !stores.areOnDisk()) {
            background.loaded(-1);
            return;
        }
        var file = latest == null ? null : latest.getFile().getPath();
        hashes.discardFullCheck();
        state.release();
        var opened = stores.open(file);
        var replica = state.newReplica(opened);
        if (file == null) {
            state.begin(replica);
        } else {
            var loaded = snapshots.read(file, replica);
            state.replace(replica, loaded.at().getIndex(), loaded.lastEvent());
            setLastAppliedTermIndex(loaded.at());
        }
        stores.use(opened);
        background.loaded(storage.newestIndex());
    }

    @Override
    public void close() throws IOException {
        if (snapshotTrigger != null) {
            snapshotTrigger.close();
        }
        background.close();
        hashes.discardFullCheck();
        storeDurableIndex();
        state.stores().use(null);
        super.close();
    }

    @Override
    public SnapshotStorage getStateMachineStorage() {
        return storage;
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
        if (!(request.getMessage() instanceof ProposalBatch batch)) {
            throw new IOException("entries can only be proposed locally");
        }
        // Ratis reserves capacity for the entry next, and never frees it if preAppendTransaction refuses the entry.
        batch.refuseUnless(mayAppend(batch));
        if (!batch.markAppended()) {
            throw new IOException("the entry's requests were rejected before it was appended");
        }
        return TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .build();
    }

    /**
     * The last check before the entry is appended in this term: refuses a batch that was admitted in an earlier term
     * of leadership of this node. It also refuses batches while the log is being truncated: Ratis would consider the
     * entry flushed, because the truncated entry at the same index had been flushed.
     */
    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) throws IOException {
        var request = transaction.getClientRequest();
        if (request != null && request.getMessage() instanceof ProposalBatch batch) {
            batch.refuseUnless(mayAppend(batch));
        }
        return transaction;
    }

    private boolean mayAppend(ProposalBatch batch) {
        return !durableIndex.isTruncating() && listener.mayAppend(batch);
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto logged = transaction.getLogEntry();
        state.trust().check(logged);
        var batch = listener.takeBatch(ClientInvocationId.valueOf(logged.getStateMachineLogEntry()));
        LogEntry entry;
        EntryOutcome entryOutcome;
        try {
            entry = batch != null
                    ? batch.entry()
                    : codec.decode(logged.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
            entryOutcome = state.apply(logged.getIndex(), entry);
        } catch (UncheckedIOException e) {
            throw e; // the disk has failed, not the entry
        } catch (RuntimeException | StackOverflowError e) {
            LOG.error("log entry {} of {} throws {}; {}", logged.getIndex(), groupName, e.toString(), REMEDY);
            throw e;
        }
        listener.applied(entry, entryOutcome);
        updateLastAppliedTermIndex(logged.getTerm(), logged.getIndex());
        if (batch != null) {
            batch.complete(entryOutcome);
        }
        state.topicWaiters().wake(entryOutcome.events());
        hashes.applied(logged, entry, entryOutcome);
        background.applied(
                state.stores().current(), state.onApplyThread(), getLastAppliedTermIndex(), logged.getSerializedSize());
        return DONE;
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        super.notifyTermIndexUpdated(term, index);
        state.pass(index);
        hashes.running().pass(index);
    }

    /**
     * Called when a snapshot was requested, and when the group closes.
     *
     * @return {@link RaftLog#INVALID_LOG_INDEX}; Ratis would purge the log up to any other index
     */
    @Override
    public long takeSnapshot() {
        if (getLifeCycleState() == LifeCycle.State.RUNNING) {
            background.take(state.stores().current(), state.onApplyThread(), getLastAppliedTermIndex());
        }
        return RaftLog.INVALID_LOG_INDEX;
    }

    /**
     * Called before the log is synced to disk up to this index. Ratis waits for the future after the sync and before
     * it acknowledges. The durable index must not be raised earlier, because an index ahead of the log would look like
     * lost entries. Its file is written {@value #STORE_MILLIS} ms later, so that no acknowledgement waits for it.
     */
    @Override
    public CompletableFuture<Void> flush(long index) {
        long start = System.nanoTime();
        return new DeferredFuture(() -> {
            syncs.record(System.nanoTime() - start);
            mark(index);
        });
    }

    /**
     * Called when uncommitted entries are to be truncated in favour of a new leader's; their durability is no longer
     * promised. Ratis waits for the future once the log's files have been truncated, after all earlier writes.
     */
    @Override
    public CompletableFuture<Void> truncate(long index) {
        var truncation = durableIndex.truncate(index);
        return new DeferredFuture(() -> durableIndex.truncated(truncation));
    }

    private void mark(long index) {
        if (!durableIndex.raise(index)) {
            return;
        }
        if (durableIndex.isStoredAtOnce()) {
            storeDurableIndex();
        } else {
            // Not a virtual thread: on a disk that hangs, it would hold a carrier that requests need.
            PlatformThreads.start("durable-index", () -> {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(STORE_MILLIS));
                storeDurableIndex();
            });
        }
    }

    private void storeDurableIndex() {
        try {
            durableIndex.store();
        } catch (UncheckedIOException e) {
            logFailed.accept(e);
        }
    }

    /**
     * Called when the log cannot be written. Ratis would close it and continue: a leader would still send heartbeats
     * and prevent the election of one that can write, and a follower would acknowledge entries that it cannot keep.
     */
    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        logFailed.accept(cause);
    }

    @Override
    public void notifyLeaderReady() {
        listener.leading();
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> undecided) {
        listener.steppedDown();
    }

    /** Makes this node's term and vote durable: Ratis replaces their file by a rename, but does not sync the rename. */
    public void forceVote() {
        LogFiles.forceNames(storage.groupDirectory());
    }

    /** Called before this node sends or acknowledges anything in the new leader's term. */
    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        forceVote();
        listener.changed();
    }

    @Override
    public void notifyConfigurationChanged(
            long term, long index, org.apache.ratis.proto.RaftProtos.RaftConfigurationProto configuration) {
        listener.changed();
    }
}

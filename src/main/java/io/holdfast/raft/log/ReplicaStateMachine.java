package io.holdfast.raft.log;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.raft.config.ConsensusProperties;
import io.holdfast.raft.storage.BackgroundSnapshots;
import io.holdfast.raft.storage.LogBudget;
import io.holdfast.raft.storage.ReplicaSnapshots;
import io.holdfast.raft.storage.SnapshotStorage;
import io.holdfast.raft.storage.SnapshotTrigger;
import io.holdfast.replica.EntryOutcome;
import io.holdfast.replica.LogEntry;
import io.holdfast.store.DurableIndex;
import io.holdfast.store.LogFiles;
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
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Ratis state machine of a replica. Entries are applied synchronously, on the one thread that Ratis has for this,
 * because a snapshot waits for everything that was begun. A broken invariant or an unreadable entry is thrown, which
 * closes the server: a node must not go on with a state that may differ from that of the others.
 */
public final class ReplicaStateMachine extends BaseStateMachine {

    /** Callbacks for what happens in the group. */
    public interface Listener {

        /** On the applying thread, after each entry. */
        void applied(LogEntry entry, EntryOutcome entryOutcome);

        /** On the applying thread, after the first entry of this node's term was applied. */
        void leading();

        /** This node stopped leading. */
        void steppedDown();

        /** The batch that this node proposed with this call; null if another node proposed the entry. */
        @Nullable
        ProposalBatch takeBatch(ClientInvocationId invocation);

        /** Whether the batch may be appended now. Called while the log is locked, so that the term cannot change. */
        boolean mayAppend(ProposalBatch batch);

        /** Leader, term or membership changed. */
        void changed();

        /** Appends an empty entry if this node leads, so that there is something new to take a snapshot of. */
        void appendTimeEntry();

        /** A snapshot was taken here. */
        void snapshotTaken(long index, String digest);
    }

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaStateMachine.class);
    private static final long SNAPSHOT_TIMEOUT_MILLIS = 60_000;
    private static final long LOOK_AGAIN_NANOS = 20_000_000;
    private static final long STORE_MILLIS = 200;
    private static final CompletableFuture<Message> DONE = CompletableFuture.completedFuture(Message.EMPTY);

    private final SnapshotStorage storage;
    private final Codec codec;
    private final AppliedState state;
    private final DurableIndex durableIndex;
    private final Listener listener;
    private final Consumer<Throwable> logFailed;
    private final ReplicaSnapshots snapshots;
    private final BackgroundSnapshots background;
    private final FastestFollowers<LogAppender> fastestFollowers = new FastestFollowers<>();
    private @Nullable SnapshotTrigger snapshotTrigger;

    /**
     * Settings and callbacks for what the group keeps on disk.
     *
     * @param budget how much disk space the logs of all groups may take
     * @param logFailed receives the cause when the log cannot be written; the node must then end
     */
    public record Disk(
            ConsensusProperties tuning, LogBudget budget, DurableIndex durableIndex, Consumer<Throwable> logFailed) {}

    public ReplicaStateMachine(Codec codec, AppliedState state, Listener listener, Disk disk) {
        this.codec = codec;
        this.state = state;
        this.durableIndex = disk.durableIndex();
        this.listener = listener;
        this.logFailed = disk.logFailed();
        this.storage = new SnapshotStorage(state.stores().areOnDisk());
        this.snapshots = new ReplicaSnapshots(codec, storage);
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
     * Requests a snapshot although no entry arrives. If nothing was applied since the last one, an entry is appended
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
     * Returns the file of a snapshot that covers everything up to this index, which has been applied here; takes one if
     * there is none. On any thread.
     */
    public Path snapshotSince(long index, long deadlineNanos) {
        while (background.last() < index) {
            if (System.nanoTime() - deadlineNanos >= 0 || Thread.currentThread().isInterrupted()) {
                throw new NoLeaderException("this node could not take a snapshot in time");
            }
            if (!background.isUnderWay()) {
                wantSnapshot(getServer().join());
            }
            LockSupport.parkNanos(LOOK_AGAIN_NANOS);
        }
        return Objects.requireNonNull(storage.getLatestSnapshot()).getFile().getPath();
    }

    /** Shared by the group's log appenders, which Ratis creates, and which know nothing else of Holdfast. */
    public FastestFollowers<LogAppender> fastestFollowers() {
        return fastestFollowers;
    }

    private void purge(long index) {
        try {
            var unused =
                    getServer().join().getDivision(getGroupId()).getRaftLog().purge(index);
        } catch (IOException e) {
            LOG.debug("the group is closed, and its log is purged another time", e);
        }
    }

    /** Called before a snapshot received from the leader replaces the local ones. */
    @Override
    public void pause() {
        background.settle();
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
        state.release();
        var opened = stores.open(file);
        var replica = state.newReplica(opened);
        if (file == null) {
            state.begin(replica);
        } else {
            var at = snapshots.read(file, replica);
            state.replace(replica, at.getIndex());
            setLastAppliedTermIndex(at);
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
        storeDurableIndex();
        state.stores().use(null);
        super.close();
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
        if (!(request.getMessage() instanceof ProposalBatch batch)) {
            throw new IOException("only this node itself proposes entries");
        }
        if (!batch.markAppended()) {
            throw new IOException("its requests were refused before it was appended");
        }
        return TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .build();
    }

    /**
     * The last check before the entry is appended in this term: refuses a batch that was admitted in an earlier term of
     * leadership of this node. So it does while the log is being truncated: Ratis would count the entry as written here,
     * because an earlier one with its index was.
     */
    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) throws IOException {
        var request = transaction.getClientRequest();
        if (request != null
                && request.getMessage() instanceof ProposalBatch batch
                && (durableIndex.isTruncating() || !listener.mayAppend(batch))) {
            batch.markRefused();
            throw new StateMachineException("admitted in an earlier term, or before the log was truncated", false);
        }
        return transaction;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto logged = transaction.getLogEntry();
        var batch = listener.takeBatch(ClientInvocationId.valueOf(logged.getStateMachineLogEntry()));
        var entry = batch != null
                ? batch.entry()
                : codec.decode(logged.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
        var entryOutcome = state.apply(logged.getIndex(), entry);
        updateLastAppliedTermIndex(logged.getTerm(), logged.getIndex());
        listener.applied(entry, entryOutcome);
        if (batch != null) {
            batch.complete(entryOutcome);
        }
        state.feed().append(logged.getIndex(), state.onApplyThread().last().millis(), entryOutcome.events());
        state.topicWaiters().wake(entryOutcome.events());
        background.applied(
                state.stores().current(), state.onApplyThread(), getLastAppliedTermIndex(), logged.getSerializedSize());
        return DONE;
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        super.notifyTermIndexUpdated(term, index);
        state.pass(index);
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
     * Called before the log is synced to disk up to this index. Ratis takes the result of the future after the sync and
     * before it acknowledges. The durable index must not be raised earlier, because an index ahead of the log would look
     * like lost entries. Its file follows {@value #STORE_MILLIS} ms later, so that no acknowledgement waits for it.
     */
    @Override
    public CompletableFuture<Void> flush(long index) {
        return atItsTime(() -> mark(index));
    }

    /**
     * Called when uncommitted entries are to be truncated in favour of a new leader's; their durability is no longer
     * promised. Ratis takes the result of the future when the log's files have been truncated, after all earlier
     * writes.
     */
    @Override
    public CompletableFuture<Void> truncate(long index) {
        var truncation = durableIndex.truncate(index);
        return atItsTime(() -> durableIndex.truncated(truncation));
    }

    /** A future that does its work in {@code get()}, on the thread that writes the log. */
    private static CompletableFuture<Void> atItsTime(Runnable work) {
        return new CompletableFuture<>() {
            @Override
            public Void get() {
                work.run();
                complete(null);
                return super.join();
            }
        };
    }

    private void mark(long index) {
        if (!durableIndex.raise(index)) {
            return;
        }
        if (durableIndex.isStoredAtOnce()) {
            storeDurableIndex();
        } else {
            // Not a virtual thread: on a disk that hangs, it would hold a carrier that requests need.
            Thread.ofPlatform().daemon().name("durable-index").start(() -> {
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
     * Called when the log cannot be written. Ratis would close it and go on: a leader would still send heartbeats and
     * prevent the election of one that can write, and a follower would acknowledge entries that it cannot keep.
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

    /** Makes this node's term and vote durable: Ratis replaces their file by a rename, which it does not force. */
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

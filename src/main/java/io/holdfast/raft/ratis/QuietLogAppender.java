package io.holdfast.raft.ratis;

import io.holdfast.cluster.TrustLevel;
import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.raft.log.ReplicaStateMachine;
import io.holdfast.raft.log.ReplicaTrust;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates a leader's log to one follower. If the follower is up to date, the thread that appends a new entry also
 * sends it. The appender's own thread does the rest: it connects, helps a follower catch up, and sends heartbeats.
 *
 * <p>A heartbeat also announces a commit if no entry follows soon; Ratis would leave that to an extra entry in every
 * member's log. {@link AppendPace} computes the delays. See docs/internals/ratis.md.
 */
public final class QuietLogAppender extends LogAppenderBase implements AppendStream.Listener {

    /** The maximum heartbeat interval. All checks for contact with a peer rely on it. */
    private static final long HEARTBEAT_MILLIS_MAX = 250;

    private static final long CONTACT_MILLIS = 1_000;
    private static final Duration FIRST_COMMIT_WAIT = Duration.ofSeconds(5);
    private static final Logger LOGGER = LoggerFactory.getLogger(QuietLogAppender.class);

    private final Supplier<Channel> channel;
    private final Supplier<AppendStream> streams;

    private final @Nullable ReplicaStateMachine machine;
    private final SnapshotRetention retention;
    private final long createdNanos = System.nanoTime();
    private final AppendPace pace = new AppendPace(createdNanos);
    private final Semaphore wakeUps = new Semaphore(0);

    /** Guards the stream, the pace and the follower's next index. Ratis' server lock is never taken under it. */
    private final ReentrantLock lock = new ReentrantLock();

    private volatile @Nullable AppendStream stream;
    private volatile long nextCall;

    /** Earlier calls were made before the next index was last reset, so their rejections are ignored. */
    private long firstValidCall;

    /** Whether the thread will wake up within a few milliseconds anyway, and then handle non-urgent work. */
    private volatile boolean wakesSoon;

    QuietLogAppender(
            RaftServer.Division server,
            LeaderState leader,
            FollowerInfo follower,
            Supplier<Channel> channel,
            Supplier<AppendStream> streams) {
        super(server, leader, follower);
        this.channel = channel;
        this.streams = streams;
        this.machine = server.getStateMachine() instanceof ReplicaStateMachine own ? own : null;
        this.retention = new SnapshotRetention(machine == null ? null : machine.getStateMachineStorage());
    }

    @Override
    public void run() throws InterruptedException, IOException {
        try {
            while (isRunning()) {
                if (machine != null
                        && machine.followerTransfers()
                                .takeRestart(getFollowerId().toString())) {
                    locked(this::startOver);
                }
                if (pace.untilRetry(System.nanoTime()) == 0) {
                    step();
                }
                retention.followerReached(
                        getFollower().getMatchIndex(),
                        getFollower().getLastRpcResponseTime().elapsedTimeMs());
                if (wakeUps.tryAcquire(waitMillis(), TimeUnit.MILLISECONDS)) {
                    wakeUps.drainPermits();
                }
            }
        } finally {
            retention.release();
            locked(this::disconnect);
        }
    }

    /** Forgets the follower's position, as a new leader would. Ratis' own restart would send it a snapshot. */
    private void startOver() {
        disconnect();
        // No other method can lower the match index.
        getFollower().setSnapshotIndex(RaftLog.INVALID_LOG_INDEX);
        continueAt(getRaftLog().getNextIndex());
    }

    private void step() throws InterruptedException, RaftLogIOException {
        // Do not send a snapshot to an unresponsive follower: if it recovered during the attempt, it would not hear
        // from the leader.
        var snapshot = isInContact() && maySendSnapshot() ? shouldInstallSnapshot() : null;
        if (snapshot != null) {
            install(snapshot);
            return;
        }
        lock.lock();
        try {
            sendDue();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Called for each new entry, commit and reply. Non-urgent work wakes the thread only if it is not about to wake up
     * anyway, as it is after an entry was sent.
     */
    @Override
    public void notifyLogAppender() {
        // Only the newest entry is guaranteed to be in memory.
        if (getFollower().getNextIndex() + 1 == getRaftLog().getNextIndex() && entriesAreDue() && lock.tryLock()) {
            try {
                sendDue();
            } catch (RaftLogIOException | RuntimeException e) {
                LOGGER.debug("{}: inline send failed; the appender thread will retry", this, e);
            } finally {
                lock.unlock();
            }
        }
        if (entriesAreDue() || getHeartbeatWaitTimeMs() <= 0 || (!wakesSoon && hasNews())) {
            ready();
        }
    }

    @Override
    public void ready() {
        if (wakeUps.availablePermits() == 0) {
            wakeUps.release();
        }
    }

    /** Sends one request, if any is due. */
    private void sendDue() throws RaftLogIOException {
        long now = System.nanoTime();
        var open = stream;
        boolean entries = entriesAreDue();
        if (open != null && !entries && getHeartbeatWaitTimeMs() > 0 && !(pace.untilNews(now) == 0 && hasNews())) {
            return;
        }
        var made = newAppendEntriesRequest(nextCall, !entries);
        // Checked last: once this node has stepped down, its log may hold the entries of another leader.
        if (made == null || (machine != null && !machine.trust().maySend(made.getEntriesList())) || !isRunning()) {
            failed();
            return;
        }
        nextCall = made.getServerRequest().getCallId() + 1;
        var request = withoutUnsentCommit(made);
        int count = request.getEntriesCount();
        if (open == null) {
            open = streams.get();
            stream = open;
            open.begin(this, request);
        } else {
            if (open.forgetOverdue(now) && count == 0) {
                progressed();
            }
            open.send(request, now);
        }
        resetHeartbeatTrigger();
        pace.sent(request.getLeaderCommit(), now);
        getFollower().updateLastRpcSendTime(count == 0);
        if (count > 0) {
            getFollower().increaseNextIndex(request.getEntries(count - 1).getIndex() + 1);
        } else if (isNewPeer()) {
            // Makes Ratis check whether the new peer has caught up. In an idle group it would wait for an election
            // timeout.
            getLeaderState().onFollowerSuccessAppendEntries(getFollower());
        }
    }

    private long waitMillis() {
        // Done first, so that a commit that arrives while this method chooses a long wait is not missed.
        wakesSoon = false;
        long now = System.nanoTime();
        long retry = pace.untilRetry(now);
        if (retry > 0 || stream == null || (isInContact() && awaitsSnapshot() && maySendSnapshot())) {
            return Math.max(1, retry);
        }
        long heartbeat = getHeartbeatWaitTimeMs();
        if (!takesEntries()
                || (!hasAppendEntries() && pace.sentCommit() >= getFollower().getNextIndex() - 1)) {
            return heartbeat;
        }
        wakesSoon = true;
        if (hasAppendEntries()) {
            return 0;
        }
        long news = pace.untilNews(now);
        return Math.min(heartbeat, news > 0 || hasNews() ? news : AppendPace.COMMIT_NOTICE_MILLIS);
    }

    private boolean entriesAreDue() {
        return hasAppendEntries() && takesEntries();
    }

    private boolean takesEntries() {
        var open = stream;
        return open != null && open.takesEntries() && pace.untilRetry(System.nanoTime()) == 0 && !awaitsSnapshot();
    }

    /**
     * Whether a commit must be announced: the follower has received all entries sent, but not the latest commit index.
     */
    private boolean hasNews() {
        var follower = getFollower();
        long match = follower.getMatchIndex();
        long known = Math.max(pace.sentCommit(), follower.getCommitIndex());
        return Math.min(match, getRaftLog().getLastCommittedIndex()) > known
                && match + 1 == follower.getNextIndex()
                && !hasPendingDataRequests()
                && takesEntries();
    }

    @Override
    public boolean hasPendingDataRequests() {
        var open = stream;
        return open != null && open.awaitsReplies();
    }

    /** Ratis' own interval is half of the election timeout, however long that is. */
    @Override
    public long getHeartbeatWaitTimeMs() {
        var follower = getFollower();
        long untilSilent =
                HEARTBEAT_MILLIS_MAX - follower.getLastRpcResponseTime().elapsedTimeMs();
        long untilRepeated =
                HEARTBEAT_MILLIS_MAX / 2 - follower.getLastHeartbeatSendTime().elapsedTimeMs();
        return Math.min(super.getHeartbeatWaitTimeMs(), Math.max(untilSilent, untilRepeated));
    }

    @Override
    public void replied(AppendStream from, AppendEntriesReplyProto reply) {
        var follower = getFollower();
        follower.updateLastRpcResponseTime();
        boolean advanced;
        lock.lock();
        try {
            advanced = from == stream
                    && count(reply, from.answered(reply.getServerReply().getCallId()));
        } finally {
            lock.unlock();
        }
        if (advanced) {
            getLeaderState().onFollowerSuccessAppendEntries(follower);
        } else if (reply.getResult() == AppendEntriesReplyProto.AppendResult.NOT_LEADER) {
            onFollowerTerm(reply.getTerm());
        }
        notifyLogAppender();
    }

    /** Returns whether the follower's match index has advanced. */
    private boolean count(AppendEntriesReplyProto reply, long firstIndex) {
        var follower = getFollower();
        if (reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS) {
            pace.succeeded();
            follower.updateCommitIndex(reply.getFollowerCommit());
            follower.updateNextIndex(reply.getMatchIndex() + 1);
            return follower.updateMatchIndex(reply.getMatchIndex());
        }
        if (reply.getServerReply().getCallId() >= firstValidCall) {
            if (reply.getResult() == AppendEntriesReplyProto.AppendResult.INCONSISTENCY) {
                continueAt(getNextIndexForInconsistency(firstIndex, reply.getNextIndex()));
            }
            failed();
        }
        return false;
    }

    @Override
    public void broke(AppendStream broken, Status status) {
        locked(() -> {
            if (broken == stream) {
                LOGGER.debug("{}: the connection has ended: {}", this, status.getDescription());
                long first = broken.firstUnanswered();
                if (first != RaftLog.INVALID_LOG_INDEX) {
                    continueAt(Math.max(first, getFollower().getMatchIndex() + 1));
                }
                disconnect();
                failed();
            }
        });
    }

    private void continueAt(long index) {
        getFollower().setNextIndex(index);
        firstValidCall = nextCall;
        var open = stream;
        if (open != null) {
            open.forgetAll();
        }
    }

    private void failed() {
        pace.failed(System.nanoTime());
        ready();
    }

    private void disconnect() {
        var open = stream;
        stream = null;
        if (open != null) {
            open.close();
        }
    }

    private void install(SnapshotInfo snapshot) throws InterruptedException {
        // Ensures that no entry is sent meanwhile, and no late reply moves the follower's indexes.
        locked(this::disconnect);
        retention.retain(snapshot.getIndex());
        try (var heartbeats = new SnapshotHeartbeats(this, channel.get(), machine)) {
            SnapshotTransfer.run(
                    this,
                    heartbeats,
                    channel.get(),
                    newInstallSnapshotRequests(UUID.randomUUID().toString(), snapshot));
            locked(() -> {
                getFollower().setSnapshotIndex(snapshot.getIndex());
                getFollower().setAttemptedToInstallSnapshot();
            });
            retention.installed(getRaftLog().getNextIndex() - 1);
        } catch (IOException | IllegalStateException e) {
            retention.release();
            LOGGER.debug("{}: snapshot {} was not installed", this, snapshot.getIndex(), e);
            locked(() -> pace.snapshotFailed(System.nanoTime()));
        }
    }

    private void progressed() {
        if (machine != null) {
            machine.followerTransfers().progressed(getFollowerId().toString());
        }
    }

    private void locked(Runnable step) {
        lock.lock();
        try {
            step.run();
        } finally {
            lock.unlock();
        }
    }

    private boolean isInContact() {
        var open = stream;
        return open != null
                && open.hasAnswered()
                && getFollower().getLastRpcResponseTime().elapsedTimeMs() < CONTACT_MILLIS;
    }

    /**
     * Whether {@link #shouldInstallSnapshot} must be checked before entries are sent. The entries that the follower
     * needs may have been purged, or it may be a new peer, which Ratis considers caught up only after a snapshot.
     */
    private boolean awaitsSnapshot() {
        var follower = getFollower();
        return follower.getNextIndex() < getRaftLog().getStartIndex()
                || (isNewPeer() && !follower.hasAttemptedToInstallSnapshot());
    }

    private boolean maySendSnapshot() {
        return machine == null || machine.trust().permits(Duty.SEND_SNAPSHOT) || blocksComparison(machine.trust());
    }

    /** A restarted leader is compared after its first commit, which may be impossible without this follower. */
    private boolean blocksComparison(ReplicaTrust trust) {
        return trust.level() == TrustLevel.UNCOMPARED
                && getRaftLog().getLastCommittedIndex() <= trust.uncomparedIndex()
                && System.nanoTime() - createdNanos >= FIRST_COMMIT_WAIT.toNanos();
    }

    private boolean isNewPeer() {
        return getLeaderState().isFollowerBootstrapping(getFollower());
    }

    @Override
    public long getCallId() {
        return nextCall;
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return Comparator.naturalOrder();
    }

    /**
     * Limits the leader's commit index to the entries that the follower will have after this request. If no entry
     * precedes those that are sent, Ratis 3.3.1 counts one too many ({@code ServerImplUtils.effectiveCommitIndex}):
     * the follower would commit an entry of its own, left there by an earlier leader, and reject the right one
     * forever.
     */
    static AppendEntriesRequestProto withoutUnsentCommit(AppendEntriesRequestProto request) {
        if (request.hasPreviousLog()) {
            return request;
        }
        int entries = request.getEntriesCount();
        long sent = entries == 0
                ? RaftLog.INVALID_LOG_INDEX
                : request.getEntries(entries - 1).getIndex();
        return request.getLeaderCommit() <= sent
                ? request
                : request.toBuilder().setLeaderCommit(sent).build();
    }
}

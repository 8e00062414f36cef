package io.holdfast.raft.ratis;

import io.holdfast.raft.log.FastestFollowers;
import io.holdfast.raft.log.ReplicaStateMachine;
import io.holdfast.raft.peer.PeerTls;
import java.io.IOException;
import java.util.Comparator;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates a leader's log to one follower. A follower that has everything else is sent a new entry by the thread that has
 * appended it. The appender's own thread does the rest: it connects, helps a follower catch up, and sends heartbeats.
 *
 * <p>A heartbeat also announces a commit that no entry carries soon; Ratis would leave that to an extra entry in every
 * member's log. A follower that is not among the {@link FastestFollowers} gets its entries a few at a time. If a faster one
 * stalls, a commit is late by that delay, and the two change places. {@link AppendPace} has the times.
 */
public final class QuietLogAppender extends LogAppenderBase implements AppendStream.Listener {

    /** Every check of whether a peer is in contact counts on it. */
    private static final long HEARTBEAT_MILLIS_MAX = 250;

    private static final long CONTACT_MILLIS = 1_000;
    private static final Logger LOGGER = LoggerFactory.getLogger(QuietLogAppender.class);

    private final PeerTls tls;
    private final FastestFollowers<LogAppender> fastestFollowers;
    private final AppendPace pace = new AppendPace(System.nanoTime());
    private final Semaphore wakeUps = new Semaphore(0);

    /** Guards the stream, the pace and the follower's next index. Ratis' server lock is never taken under it. */
    private final ReentrantLock lock = new ReentrantLock();

    private volatile @Nullable AppendStream stream;
    private volatile long nextCall;

    /** Earlier calls were made before the next index was last set anew, so their rejections say nothing. */
    private long firstValidCall;

    /** Whether the thread waits for a few milliseconds only, and then looks by itself for what was not urgent. */
    private volatile boolean looksSoon;

    QuietLogAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower, PeerTls tls) {
        super(server, leader, follower);
        this.tls = tls;
        this.fastestFollowers = fastestFollowersOf(server);
    }

    /** Sends what was held back, because a read at a follower waits for it. */
    public static void readAtFollower(RaftServer.Division group) {
        fastestFollowersOf(group).readAtFollower(System.nanoTime()).forEach(LogAppender::notifyLogAppender);
    }

    private static FastestFollowers<LogAppender> fastestFollowersOf(RaftServer.Division group) {
        return group.getStateMachine() instanceof ReplicaStateMachine machine
                ? machine.fastestFollowers()
                : new FastestFollowers<>();
    }

    @Override
    public void run() throws InterruptedException, IOException {
        try {
            while (isRunning()) {
                if (pace.untilRetry(System.nanoTime()) == 0) {
                    step();
                }
                if (wakeUps.tryAcquire(waitMillis(), TimeUnit.MILLISECONDS)) {
                    wakeUps.drainPermits();
                }
            }
        } finally {
            locked(this::disconnect);
        }
    }

    private void step() throws InterruptedException, RaftLogIOException {
        // None for a follower that is silent: if it came back meanwhile, it would hear of no leader.
        var snapshot = isInContact() ? shouldInstallSnapshot() : null;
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

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        var stopped = super.stopAsync();
        fastestFollowers.remove(this);
        return stopped;
    }

    /**
     * Called for each new entry, commit and reply. What is not urgent wakes the thread only if it would not look soon: it
     * does after an entry was sent.
     */
    @Override
    public void notifyLogAppender() {
        // Only the newest entry is sure to be in memory.
        if (getFollower().getNextIndex() + 1 == getRaftLog().getNextIndex() && entriesAreDue() && lock.tryLock()) {
            try {
                sendDue();
            } catch (RaftLogIOException | RuntimeException e) {
                LOGGER.debug("{}: left to its own thread", this, e);
            } finally {
                lock.unlock();
            }
        }
        if (entriesAreDue()
                || getHeartbeatWaitTimeMs() <= 0
                || (!looksSoon && ((hasAppendEntries() && takesEntries()) || hasNews()))) {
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
        if (made == null || !isRunning()) {
            failed();
            return;
        }
        nextCall = made.getServerRequest().getCallId() + 1;
        var request = withoutUnsentCommit(made);
        int count = request.getEntriesCount();
        if (open == null) {
            open = new AppendStream(channel(), this);
            open.open(request);
            stream = open;
        } else {
            open.forgetOverdue(now);
            open.send(request, now);
        }
        resetHeartbeatTrigger();
        pace.sent(request.getLeaderCommit(), count > 0, now);
        getFollower().updateLastRpcSendTime(count == 0);
        if (count > 0) {
            getFollower().increaseNextIndex(request.getEntries(count - 1).getIndex() + 1);
        } else if (isNewPeer()) {
            // Has Ratis check whether the new peer has caught up. In an idle group it would wait for an election
            // timeout.
            getLeaderState().onFollowerSuccessAppendEntries(getFollower());
        }
    }

    private long waitMillis() {
        // First, so that a commit that comes while this decides to wait for long is not missed.
        looksSoon = false;
        long now = System.nanoTime();
        long retry = pace.untilRetry(now);
        if (retry > 0 || stream == null || (isInContact() && awaitsSnapshot())) {
            return Math.max(1, retry);
        }
        long heartbeat = getHeartbeatWaitTimeMs();
        if (!takesEntries()
                || (!hasAppendEntries() && pace.sentCommit() >= getFollower().getNextIndex() - 1)) {
            return heartbeat;
        }
        looksSoon = true;
        if (hasAppendEntries()) {
            return Math.min(heartbeat, delayMillis());
        }
        long news = pace.untilNews(now);
        return Math.min(heartbeat, news > 0 || hasNews() ? news : AppendPace.NEWS_MILLIS);
    }

    private boolean entriesAreDue() {
        return hasAppendEntries() && takesEntries() && delayMillis() == 0;
    }

    private boolean takesEntries() {
        var open = stream;
        return open != null && open.takesEntries() && pace.untilRetry(System.nanoTime()) == 0 && !awaitsSnapshot();
    }

    /** How long new entries for this follower are still held back. None are while the members change. */
    private long delayMillis() {
        long now = System.nanoTime();
        long left = pace.untilDelayedEntries(now);
        var members = getServer().getRaftConf();
        return left > 0
                        && fastestFollowers.canWait(
                                this, members.getCurrentPeers().size(), now)
                        && members.getPreviousPeers().isEmpty()
                ? left
                : 0;
    }

    /** Whether there is a commit to announce: the follower has all that was sent, and does not know of it yet. */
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
            rank();
        } else if (reply.getResult() == AppendEntriesReplyProto.AppendResult.NOT_LEADER) {
            onFollowerTerm(reply.getTerm());
        }
        notifyLogAppender();
    }

    /** Returns whether the follower is now known to have more of the log. */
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

    private void rank() {
        if (!isNewPeer()) {
            fastestFollowers.acknowledged(this, getFollower().getMatchIndex());
            if (!isRunning()) {
                fastestFollowers.remove(this);
            }
        }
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
        // So that no entry is sent meanwhile, and no late reply moves the follower's indexes.
        locked(this::disconnect);
        try {
            SnapshotTransfer.run(
                    this,
                    channel(),
                    newInstallSnapshotRequests(UUID.randomUUID().toString(), snapshot));
            locked(() -> {
                getFollower().setSnapshotIndex(snapshot.getIndex());
                getFollower().setAttemptedToInstallSnapshot();
            });
        } catch (IOException | IllegalStateException e) {
            LOGGER.debug("{}: snapshot {} was not installed", this, snapshot.getIndex(), e);
            locked(() -> pace.snapshotFailed(System.nanoTime()));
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

    private Channel channel() {
        return tls.channelTo(getFollower().getPeer().getAddress());
    }

    private boolean isInContact() {
        var open = stream;
        return open != null
                && open.hasAnswered()
                && getFollower().getLastRpcResponseTime().elapsedTimeMs() < CONTACT_MILLIS;
    }

    /**
     * Whether the follower must get no entries before {@link #shouldInstallSnapshot} has been asked. Those that it lacks
     * may have been purged. Or it is a new peer, which Ratis counts as caught up only after a snapshot.
     */
    private boolean awaitsSnapshot() {
        var follower = getFollower();
        return follower.getNextIndex() < getRaftLog().getStartIndex()
                || (isNewPeer() && !follower.hasAttemptedToInstallSnapshot());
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
     * precedes those that are sent, Ratis 3.3.0 counts one too many ({@code ServerImplUtils.effectiveCommitIndex}): the
     * follower would commit an entry of its own, left there by an earlier leader, and reject the right one for ever.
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

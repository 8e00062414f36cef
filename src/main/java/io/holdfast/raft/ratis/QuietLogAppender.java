package io.holdfast.raft.ratis;

import io.holdfast.raft.log.FastestFollowers;
import io.holdfast.raft.log.ReplicaStateMachine;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Ratis' log appender for one follower, woken only when there is something to send. It also announces a commit with a
 * heartbeat if no entry carries the commit index within {@value #NEWS_MILLIS} ms; Ratis would leave that to an extra
 * entry in every member's log, or to the next regular heartbeat. It sends snapshots only to followers that are in contact,
 * and from a few buffers that are used again.
 *
 * <p>A follower that is not among the {@link FastestFollowers} gets its entries every {@value #DELAY_MILLIS} ms. If a
 * faster one stalls, a commit is late by that much, and the two change places.
 */
public final class QuietLogAppender extends GrpcLogAppender {

    static final long NEWS_MILLIS = 5;
    static final long DELAY_MILLIS = 10;

    /** Every check of whether a peer is in contact counts on it. */
    private static final long HEARTBEAT_MILLIS_MAX = 250;

    private static final long CONTACT_MILLIS = 1_000;
    private static final long NEWS_NANOS = TimeUnit.MILLISECONDS.toNanos(NEWS_MILLIS);

    private final AwaitForSignal stickySignal;
    private final int chunksUnanswered;
    private final FastestFollowers<LogAppender> fastestFollowers;
    /** The highest commit index that was sent; only this appender's thread sends. */
    private volatile long sentCommit = -1;

    private long sentNanos;

    /** When entries were last sent. */
    private volatile long entriesNanos = System.nanoTime();

    /** Whether the thread waits for a few milliseconds only, and then looks by itself for what was not urgent. */
    private volatile boolean looksSoon;

    QuietLogAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
        super(server, leader, follower);
        this.stickySignal = new StickySignal(this);
        this.fastestFollowers = fastestFollowersOf(server);
        this.chunksUnanswered = GrpcConfigKeys.Server.installSnapshotRequestElementLimit(
                server.getRaftServer().getProperties());
    }

    /** Sends what was held back, because a read at a follower waits for it. */
    public static void readAtFollower(RaftServer.Division group) {
        for (var appender : fastestFollowersOf(group).readAtFollower(System.nanoTime())) {
            appender.getEventAwaitForSignal().signal();
        }
    }

    private static FastestFollowers<LogAppender> fastestFollowersOf(RaftServer.Division group) {
        return group.getStateMachine() instanceof ReplicaStateMachine machine
                ? machine.fastestFollowers()
                : new FastestFollowers<>();
    }

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        var stopped = super.stopAsync();
        fastestFollowers.remove(this);
        return stopped;
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return stickySignal;
    }

    /**
     * Called for each new entry, commit and answer. What is not urgent wakes the thread only if it would not look soon: it
     * does after it has sent an entry.
     */
    @Override
    public void notifyLogAppender() {
        if (isRunning() && !isNewPeer()) {
            fastestFollowers.acknowledged(this, getFollower().getMatchIndex());
            if (!isRunning()) {
                fastestFollowers.remove(this); // it was stopped meanwhile
            }
        }
        if (shouldSendAppendEntries() || (!looksSoon && (super.hasAppendEntries() || hasNews()))) {
            stickySignal.signal();
        }
    }

    @Override
    public boolean hasAppendEntries() {
        return super.hasAppendEntries() && delayMillis() == 0;
    }

    /** How long new entries for this follower are still held back. None are while the members change. */
    private long delayMillis() {
        long now = System.nanoTime();
        long left = DELAY_MILLIS - TimeUnit.NANOSECONDS.toMillis(now - entriesNanos);
        var members = getServer().getRaftConf();
        return left > 0
                        && members.getPreviousPeers().isEmpty()
                        && fastestFollowers.canWait(
                                this, members.getCurrentPeers().size(), now)
                ? left
                : 0;
    }

    /** Whether there is a commit to announce: the follower has all entries, and does not know of it yet. */
    private boolean hasNews() {
        var follower = getFollower();
        long committed = getRaftLog().getLastCommittedIndex();
        return committed > sentCommit
                && committed > follower.getCommitIndex()
                && follower.getMatchIndex() + 1 == follower.getNextIndex();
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
    public long getWaitTimeMs() {
        // First, so that a commit that comes while this decides to wait for long is not missed.
        looksSoon = false;
        if (awaitsSnapshot() && !isInContact()) {
            return Math.max(1, getHeartbeatWaitTimeMs());
        }
        long wait = super.getWaitTimeMs();
        long delay = delayMillis();
        // Entries without a delay, too: it may have ended since Ratis looked for them.
        if (delay > 0 || (super.hasAppendEntries() && isInContact())) {
            looksSoon = true;
            return Math.min(wait, delay > 0 ? delay : NEWS_MILLIS);
        }
        if (wait <= 0 || sentCommit >= getFollower().getNextIndex() - 1 || !isInContact()) {
            return wait;
        }
        looksSoon = true;
        long left = TimeUnit.NANOSECONDS.toMillis(sentNanos + NEWS_NANOS - System.nanoTime() + 999_999);
        return Math.min(wait, left > 0 ? left : hasNews() ? 0 : NEWS_MILLIS);
    }

    /**
     * Sends no snapshot to an unreachable follower: Ratis would wait many seconds for the answer to its first chunks,
     * and a follower that came back meanwhile would hear of no leader. A heartbeat is sent instead, and its answer
     * starts the snapshot.
     */
    @Override
    public @Nullable SnapshotInfo shouldInstallSnapshot() {
        return isInContact() ? super.shouldInstallSnapshot() : null;
    }

    @Override
    public Iterable<InstallSnapshotRequestProto> newInstallSnapshotRequests(String requestId, SnapshotInfo snapshot) {
        return new SnapshotChunkBuffers(super.newInstallSnapshotRequests(requestId, snapshot), chunksUnanswered);
    }

    private boolean isInContact() {
        return getFollower().getLastRpcResponseTime().elapsedTimeMs() < CONTACT_MILLIS;
    }

    /**
     * Whether the follower must get no entries before {@link #shouldInstallSnapshot} has been asked. Those that it lacks
     * may have been purged, and reading them would end this appender. Or it is a new peer: Ratis sends that a snapshot in
     * any case, and then forgets which entries it has acknowledged.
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
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        if (awaitsSnapshot() && !heartbeat && getHeartbeatWaitTimeMs() > 0) {
            return null;
        }
        if (heartbeat && hasPendingDataRequests() && getHeartbeatWaitTimeMs() > 0) {
            // Ratis asks for one whenever the thread looks and too many requests are unanswered.
            return null;
        }
        if (!heartbeat && getHeartbeatWaitTimeMs() > 0 && delayMillis() > 0) {
            return null;
        }
        var request = super.newAppendEntriesRequest(callId, heartbeat);
        if (request == null && System.nanoTime() - sentNanos >= NEWS_NANOS && hasNews()) {
            request = super.newAppendEntriesRequest(callId, true);
        }
        if (request == null) {
            return null;
        }
        var safe = withoutUnsentCommit(request);
        sentCommit = Math.max(sentCommit, safe.getLeaderCommit());
        sentNanos = System.nanoTime();
        if (safe.getEntriesCount() > 0) {
            entriesNanos = sentNanos;
        } else if (isNewPeer()) {
            // Has Ratis check whether the new peer has caught up. In an idle group it would wait for an election
            // timeout.
            getLeaderState().onFollowerSuccessAppendEntries(getFollower());
        }
        return safe;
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

package io.holdfast.raft.group;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.LeaderResponder;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.NodeRuntime;
import io.holdfast.cluster.NotLeaderException;
import io.holdfast.cluster.ProposalGate;
import io.holdfast.cluster.TermConfirmation;
import io.holdfast.cluster.TrustLevel;
import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.cluster.load.GroupMeter;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.raft.config.ConsensusProperties;
import io.holdfast.raft.log.AppliedState;
import io.holdfast.raft.log.LeaderClock;
import io.holdfast.raft.log.LeaderTasks;
import io.holdfast.raft.log.ProposalBatch;
import io.holdfast.raft.log.ProposalBatcher;
import io.holdfast.raft.peer.LeaderLinks;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerVerdicts;
import io.holdfast.raft.peer.RoundTrips;
import io.holdfast.raft.ratis.LeaderPosition;
import io.holdfast.raft.ratis.RatisServer;
import io.holdfast.replica.RequestOutcome;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * This node's replica of one Raft group: its state, and the ways to change, read and watch it. See
 * docs/internals/architecture.md.
 */
public final class LocalGroup implements AutoCloseable {

    /** A transfer takes a request, a vote and a heartbeat, up to three new connections. */
    private static final int TRANSFER_ROUND_TRIPS = 12;

    private final String name;
    private final RaftGroupId id;
    private final ClientId proposer = ClientId.randomId();
    private final PeerDirectory peerDirectory;
    private final RoundTrips roundTrips;
    private final PeerVerdicts verdicts;
    private final AppliedState state;
    private final LeaderTasks leaderTasks;
    private final ReadIndex readIndex;
    private final ReadFreshness reads;
    private final ProposalBatcher proposalBatcher;
    private final Reconfiguration membershipChanges;
    private final GroupGates gates;
    private final RoomCheck room;
    private final List<LeaderResponder> responders;
    private final GroupTimePoll timePoll;
    private final GroupListener listener;
    private final ApplyStallDetector applyStallDetector = new ApplyStallDetector();
    private volatile @Nullable RatisServer ratisServer;

    /** The node-wide components that a group uses. */
    public record Dependencies(
            PeerDirectory members,
            ConsensusProperties tuning,
            Duration requestTimeout,
            PeerClients peerClients,
            PeerVerdicts verdicts,
            LeaderLinks links,
            io.holdfast.wire.Codec codec,
            List<LeaderResponder> responders,
            GroupGates gates,
            MemoryLimit memory,
            DiskLimit disk,
            Reconfiguration membershipChanges,
            NodeRuntime runtime) {}

    LocalGroup(String name, RaftGroupId id, AppliedState state, Dependencies dependencies, Runnable onChange) {
        this.name = name;
        this.id = id;
        this.peerDirectory = dependencies.members();
        this.roundTrips = dependencies.peerClients().roundTrips();
        this.verdicts = dependencies.verdicts();
        this.state = state;
        this.responders = dependencies.responders();
        var timeout = dependencies.tuning().readTimeout();
        this.readIndex = new ReadIndex(
                this::division, name, dependencies.peerClients(), timeout.toMillis(), this::ownTermConfirmation);
        this.reads = new ReadFreshness(this, readIndex, dependencies.links(), timeout);
        this.leaderTasks = new LeaderTasks(state, new LeaderClock(System::nanoTime), new LeaderTasks.Lead() {
            @Override
            public void confirm() {
                var unused = confirmIndex(null);
            }

            @Override
            public ClusterException refusalReason() {
                return whyNotLeader();
            }
        });
        this.proposalBatcher = new ProposalBatcher(
                dependencies.runtime().heapBytes(),
                dependencies.codec(),
                leaderTasks::clockMillis,
                dependencies.runtime().clock(),
                this::append,
                this::whyNotLeader,
                dependencies.requestTimeout());
        leaderTasks.attach(proposalBatcher);
        this.membershipChanges = dependencies.membershipChanges();
        this.gates = dependencies.gates();
        this.room = new RoomCheck(this, dependencies);
        this.timePoll = new GroupTimePoll(this, dependencies.peerClients());
        this.listener = new GroupListener(this, proposer, proposalBatcher, gates, timePoll, onChange);
    }

    /**
     * Sets the Raft server that is about to open the group. Must be called first, because this node may lead the group
     * as soon as it is open.
     */
    public void attach(RatisServer opening) {
        ratisServer = opening;
    }

    /** See {@link RatisServer#open}. */
    public void open(RatisServer server, Collection<RaftPeer> peers) {
        attach(server);
        server.open(id, peers);
    }

    /** See {@link RatisServer#reopen}. */
    void reopen(RatisServer server) {
        attach(server);
        server.reopen(id);
    }

    /** The responders that answer some commands without the log while this node leads. */
    List<LeaderResponder> responders() {
        return responders;
    }

    /** Whether this node has a replica of the group, even a lagging one. */
    public boolean isOpen() {
        return division() != null;
    }

    /** Whether this node has a replica that it cannot use right now, because Ratis is opening or closing it. */
    public boolean isInTransition() {
        var here = division();
        return ratisServer != null
                && (here == null || here.getInfo().getLifeCycleState().isClosingOrClosed());
    }

    /** Whether this node is in the group's configuration; a new peer catches up before it is added. */
    public boolean isMember() {
        var here = division();
        return here != null && RaftGroupStatuses.isMember(here);
    }

    /** Whether requests should use this replica: it is kept up to date, and is not out of service. */
    public boolean isInService() {
        return isMember() && state.trust().level().isInService();
    }

    /** The trust level of the replica on this node or another, which reports it every second. */
    public TrustLevel trustOf(String node) {
        return node.equals(peerDirectory.self().node()) ? state.trust().level() : verdicts.trustOf(node, name);
    }

    /** Does the periodic work and never blocks. Called by the {@link GroupTicker}. */
    void tick() {
        leaderTasks.tick();
        timePoll.tick();
        proposalBatcher.tick();
        var interval = GroupLinks.pipelineInterval(division(), roundTrips, peerDirectory);
        proposalBatcher.pipeline(interval);
        readIndex.pipeline(interval);

        applyStallDetector.tick(division(), state.index());
    }

    public boolean isApplyStalled() {
        return applyStallDetector.isStalled();
    }

    private CompletableFuture<RaftClientReply> append(ProposalBatch batch) {
        return runningEngine().submit(id, proposer, batch.call(), batch);
    }

    public RaftServer.@Nullable Division division() {
        var running = ratisServer;
        return running == null ? null : running.division(id);
    }

    public String name() {
        return name;
    }

    public RaftGroupId id() {
        return id;
    }

    public AppliedState state() {
        return state;
    }

    public LeaderTasks leaderTasks() {
        return leaderTasks;
    }

    GroupMeter meter() {
        return proposalBatcher.meter();
    }

    GroupListener listener() {
        return listener;
    }

    GroupListener.Digest digest() {
        return listener.digest();
    }

    /** Whether this node is the leader, has applied all entries of earlier terms, and may serve reads. */
    public boolean leads() {
        var here = division();
        return here != null
                && here.getInfo().isLeaderReady()
                && leaderTasks.isLeading()
                && state.trust().permits(Duty.SERVE);
    }

    /**
     * Whether this node leads and accepts proposals. While Ratis transfers leadership it refuses entries, until the
     * transfer is complete or aborted, although this node still leads.
     */
    public boolean takesRequests() {
        return !leaderTasks.isHandingOver() && leads();
    }

    /** The leader as far as this node knows; null if none is known. */
    public @Nullable ClusterNode leader() {
        var here = division();
        if (here == null) {
            return null;
        }
        var info = here.getInfo();
        if (info.isLeader() && !info.isLeaderReady()) {
            return null;
        }
        return peerDirectory.nodeOfPeer(info.getLeaderId());
    }

    public ClusterException whyNotLeader() {
        var leader = leader();
        return leader == null || leader.node().equals(peerDirectory.self().node())
                ? new NoLeaderException("no leader is known; an election may be in progress")
                : new NotLeaderException(leader);
    }

    /** Commits and applies the request, or throws a {@link ClusterException}. */
    public RequestOutcome submit(Request request) {
        return ProposalBatcher.await(submitAll(List.of(request), Duration.ZERO).getFirst());
    }

    /** Proposes the requests together. Each future fails on its own, with a {@link ClusterException}. */
    public List<CompletableFuture<RequestOutcome>> submitAll(List<Request> requests, Duration deferral) {
        requireToTakeRequests();
        return proposalBatcher.submitAll(requests, deferral, room::require);
    }

    /** Checks that this node takes the request and has room for it; see {@link RoomCheck#fit}. */
    RoomCheck.Admission fit(Request request, byte[] bytes) {
        requireToTakeRequests();
        return room.fit(request, bytes);
    }

    /**
     * Waits until the request may be proposed.
     *
     * @return the gate's pass, which is notified of the request's outcome; null if the gate does not track it
     */
    ProposalGate.@Nullable Pass admit(Request request, Payload note) {
        return gates.of(name).admit(request, note);
    }

    /**
     * @param bytes the request as it is encoded in the log
     * @param pass the pass that {@link #admit} returned
     */
    RequestOutcome submit(Request request, byte[] bytes, ProposalGate.@Nullable Pass pass) {
        CompletableFuture<RequestOutcome> outcome;
        try {
            outcome = proposalBatcher.submit(request, bytes, pass);
        } catch (RuntimeException e) {
            if (pass != null) {
                pass.withdrawn();
            }
            throw e;
        }
        return ProposalBatcher.await(outcome);
    }

    private void requireToLead() {
        if (!leads()) {
            throw whyNotLeader();
        }
    }

    private void requireToTakeRequests() {
        if (!takesRequests()) {
            throw whyNotLeader();
        }
    }

    /** Waits, also through elections, until this replica has applied everything acknowledged before the call. */
    public void awaitFresh() {
        if (leaderTasks.isLeading()) {
            meter().countRead();
        }
        reads.await();
    }

    /**
     * The ReadIndex: the index that a follower must have applied before it answers a read. Only the leader can confirm
     * it.
     *
     * @param asker the confirmation that the requesting member sent along with its request; null if there is none
     */
    public long confirmIndex(@Nullable TermConfirmation asker) {
        requireToLead();
        meter().countRead();
        return readIndex.confirmWith(asker);
    }

    /**
     * Returns the term in which this node leads, once a majority has confirmed that term after the call and this
     * replica has applied everything that was acknowledged before it. As the term is the same before and after, this
     * node led throughout.
     *
     * @param asker the confirmation that the requesting member sent along with its request; null if there is none
     */
    public long confirmTerm(@Nullable TermConfirmation asker) {
        requireToLead();
        long term = leaderTerm();
        meter().countRead();
        reads.awaitConfirmed(asker);
        if (!leads() || leaderTerm() != term) {
            throw whyNotLeader();
        }
        return term;
    }

    /** A confirmation of this node's current term; null unless it has a replica that may take part in consensus. */
    public @Nullable TermConfirmation ownTermConfirmation() {
        var here = division();
        return here == null || !state.trust().permits(Duty.VOTE)
                ? null
                : new TermConfirmation(here.getId().toString(), here.getInfo().getCurrentTerm());
    }

    /** The term in which this node leads; throws a {@link ClusterException} if it does not. */
    long leaderTerm() {
        var position = LeaderPosition.of(division());
        if (position == null) {
            throw whyNotLeader();
        }
        return position.term();
    }

    /** Cluster time as this node estimates it. */
    public long nowMillis() {
        return leads() ? leaderTasks.clockMillis() : state.reckonedMillis();
    }

    /** Adds a peer, on the leader; the caller repeats the request until the stage that it needs is reached. */
    public PeerResponse admitPeer(PeerRequest.Admit asked) {
        return membershipChanges.admit(runningEngine(), this, asked);
    }

    /**
     * Removes peers of another node, on the leader; returns once that is committed, or throws.
     *
     * @param isStillDue is checked again just before the change starts
     */
    public void removePeers(Predicate<String> peers, BooleanSupplier isStillDue) {
        membershipChanges.removePeers(runningEngine(), this, peers, isStillDue);
    }

    /** Transfers leadership to a peer; returns once it leads, or throws. */
    public void handOver(String peer, long timeoutMillis) {
        var target = peerDirectory.node(PeerDirectory.nodeOf(peer));
        long roundTripMillis =
                target == null ? 0 : roundTrips.to(target.address()).toMillis();
        long transferStartMillis = leaderTasks.beginTransfer();
        try {
            runningEngine()
                    .transfer(
                            id,
                            RaftPeerId.valueOf(peer),
                            Math.max(timeoutMillis, TRANSFER_ROUND_TRIPS * roundTripMillis));
        } finally {
            leaderTasks.endTransfer(transferStartMillis);
        }
    }

    /** Starts an election at once, if this node still follows the leader of this term. */
    void standForElection(long term) {
        var here = division();
        var leader = here == null ? null : here.getInfo().getLeaderId();
        if (here != null && leader != null) {
            runningEngine().standForElection(here, leader, term);
        }
    }

    private RatisServer runningEngine() {
        var running = ratisServer;
        if (running == null) {
            throw new NoLeaderException("this node has not joined the cluster yet");
        }
        return running;
    }

    @Override
    public void close() {
        leaderTasks.close();
        proposalBatcher.close();
        readIndex.close();
        state.topicWaiters().wakeAll();
    }
}

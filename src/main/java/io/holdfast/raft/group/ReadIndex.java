package io.holdfast.raft.group;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.TermConfirmation;
import io.holdfast.concurrent.PlatformThreads;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.ratis.LeaderPosition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Makes reads of a local replica linearizable, with Raft's ReadIndex technique (a read barrier). The leader records
 * its commit index and asks the other members for their term. If a majority of the configuration (of both, during a
 * change) is still in the leader's term, no newer leader had committed anything before the read: that would have taken
 * a majority in a higher term, terms are persisted and only grow, and majorities intersect. A follower asks the leader
 * for such a confirmed index and waits until it has applied it.
 *
 * <p>Ratis' own linearizable reads are not used: a leader that was paused and deposed answers them from its old state.
 * See docs/internals/ratis.md.
 *
 * <p>Each round serves all reads that are waiting; a read joins only a round that starts after it arrived. Rounds run
 * one after the other, except on long links, where they overlap.
 */
public final class ReadIndex implements AutoCloseable {

    public static final long UNCONFIRMED = -1;

    /**
     * The extra latency of a read when a member of the last majority has stalled; a few round trips within a data
     * centre.
     */
    private static final long HEDGE_MILLIS = 3;

    private final LinkedBlockingQueue<CompletableFuture<Long>> arrivals = new LinkedBlockingQueue<>();
    private final Supplier<RaftServer.@Nullable Division> division;
    private final String groupName;
    private final PeerClients peerClients;
    private final long timeoutMillis;
    private final TermPoll termPoll;
    private final Thread thread;
    private final Supplier<@Nullable TermConfirmation> ownTerm;
    private volatile Duration pipelineInterval = Duration.ZERO;
    private volatile boolean closed;

    /** @param ownTerm this member's current term for its leader; null if it must not be sent */
    public ReadIndex(
            Supplier<RaftServer.@Nullable Division> division,
            String groupName,
            PeerClients peerClients,
            long timeoutMillis,
            Supplier<@Nullable TermConfirmation> ownTerm) {
        this.ownTerm = ownTerm;
        this.division = division;
        this.groupName = groupName;
        this.peerClients = peerClients;
        this.timeoutMillis = timeoutMillis;
        this.termPoll = new TermPoll(this::askTerm, HEDGE_MILLIS, timeoutMillis);
        this.thread = PlatformThreads.start("read-barrier", this::run);
    }

    /**
     * Returns the index that this node's replica must have applied to serve a read that began before the call.
     *
     * @throws NoLeaderException no majority confirmed one in time
     */
    long confirm() {
        var arrival = new CompletableFuture<Long>();
        arrivals.add(arrival);
        if (closed) {
            arrival.completeExceptionally(stopping());
        }
        try {
            // No timeout is needed here, because each round has its own. A timer would cost two extra thread wake-ups.
            return arrival.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof ClusterException known ? known : unconfirmed();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NoLeaderException("interrupted");
        }
    }

    /** Like {@link #confirm}, but without a round if the requesting member {@linkplain #confirmedBy suffices}. */
    long confirmWith(@Nullable TermConfirmation asker) {
        long index = asker == null ? UNCONFIRMED : confirmedBy(asker);
        return index == UNCONFIRMED ? confirm() : index;
    }

    private static NoLeaderException unconfirmed() {
        return new NoLeaderException("no majority of the cluster confirmed in time that the read is up to date");
    }

    private static NoLeaderException stopping() {
        return new NoLeaderException("this node is stopping");
    }

    /** Sets the time after which a round starts although others are running; zero on a local network. */
    void pipeline(Duration interval) {
        pipelineInterval = interval;
    }

    private void run() {
        while (!closed) {
            var reads = new ArrayList<CompletableFuture<Long>>();
            try {
                reads.add(arrivals.take());
                arrivals.drainTo(reads);
                var interval = pipelineInterval;
                if (interval.isZero()) {
                    serve(reads);
                } else {
                    Thread.ofVirtual().name("read-round").start(() -> serve(reads));
                    Thread.sleep(interval);
                }
            } catch (InterruptedException e) {
                return;
            } catch (RuntimeException | Error e) {
                reads.forEach(read -> read.completeExceptionally(e));
            }
        }
    }

    private void serve(List<CompletableFuture<Long>> reads) {
        try {
            long index = round();
            reads.forEach(read -> read.complete(index));
        } catch (InterruptedException e) {
            reads.forEach(read -> read.completeExceptionally(stopping()));
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            reads.forEach(read -> read.completeExceptionally(e));
        }
    }

    private long round() throws InterruptedException {
        var here = division.get();
        if (here == null) {
            throw new NoLeaderException("this node has not joined the cluster yet");
        }
        var position = LeaderPosition.of(here);
        return position == null ? askLeader(here) : askMajority(here.getId(), position);
    }

    private long askLeader(RaftServer.Division here) throws InterruptedException {
        var info = here.getInfo();
        long term = info.getCurrentTerm();
        RaftPeerId leader = info.getLeaderId();
        var peer = leader == null || leader.equals(here.getId())
                ? null
                : here.getRaftConf().getPeer(leader);
        if (peer == null) {
            throw new NoLeaderException("no leader is known");
        }
        // Later reads wait for this round, so it must not wait for a leader that has been replaced.
        BooleanSupplier isReplaced =
                () -> info.getCurrentTerm() != term || !peer.getId().equals(info.getLeaderId());
        // The term is read after all reads of this round have begun; see confirmedBy.
        var asker = peerClients.roundTrips().isLong(peerClients.addressOf(peer)) ? ownTerm.get() : null;
        PeerRequest request = asker == null
                ? new PeerRequest.ConfirmIndex(groupName)
                : new PeerRequest.ConfirmIndexWithTerm(groupName, asker);
        var answer = await(peerClients.ask(peerClients.addressOf(peer), request, timeoutMillis, isReplaced));
        return switch (answer) {
            case PeerResponse.Confirmed confirmed -> confirmed.index();
            case PeerResponse.Declined declined -> throw new NoLeaderException(declined.reason());
            case null, default -> throw unconfirmed();
        };
    }

    private @Nullable PeerResponse await(CompletableFuture<PeerResponse> answer) throws InterruptedException {
        try {
            return answer.get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return null;
        }
    }

    /**
     * The confirmed index for a request from another member, if that member and this node, which leads, form a
     * majority; {@link #UNCONFIRMED} if not. The member read its term after its read began, so the term counts like an
     * answer to this node.
     */
    public long confirmedBy(TermConfirmation asker) {
        var here = division.get();
        var position = LeaderPosition.of(here);
        if (here == null || position == null) {
            return UNCONFIRMED;
        }
        var termQuorum = termQuorum(here.getId(), position);
        termQuorum.count(new PeerResponse.Term(asker.peer(), asker.term()));
        return termQuorum.areEnough() ? position.commitIndex() : UNCONFIRMED;
    }

    private static TermQuorum termQuorum(RaftPeerId self, LeaderPosition position) {
        var configuration = position.configuration();
        return new TermQuorum(
                position.term(),
                List.of(idsOf(configuration.getCurrentPeers()), idsOf(configuration.getPreviousPeers())),
                self.toString());
    }

    private long askMajority(RaftPeerId self, LeaderPosition position) throws InterruptedException {
        var others = others(self, position.configuration().getAllPeers());
        BooleanSupplier isDeposed = () -> {
            var now = LeaderPosition.of(division.get());
            return now == null || now.term() != position.term();
        };
        if (!termPoll.run(termQuorum(self, position), others, isDeposed)) {
            throw unconfirmed();
        }
        return position.commitIndex();
    }

    private CompletableFuture<PeerResponse> askTerm(RaftPeer peer) {
        return peerClients.ask(peerClients.addressOf(peer), new PeerRequest.TermOf(groupName), timeoutMillis);
    }

    private static List<String> idsOf(@Nullable Collection<RaftPeer> peers) {
        return peers == null
                ? List.of()
                : peers.stream().map(peer -> peer.getId().toString()).toList();
    }

    private static List<RaftPeer> others(RaftPeerId self, Collection<RaftPeer> peers) {
        return peers.stream().filter(peer -> !peer.getId().equals(self)).toList();
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        arrivals.forEach(arrival -> arrival.completeExceptionally(stopping()));
    }
}

package io.holdfast.raft.group;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerRequest.AskLeaderLoss;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerResponse.LeaderLoss;
import io.holdfast.raft.peer.RoundTrips;
import io.holdfast.raft.transport.PeerAddress;
import io.holdfast.runtime.PeerNames;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election on a follower as soon as the leader's process has died. Ratis waits until it has heard nothing
 * for the election timeout, but the operating system reports it immediately: the connection breaks, and a new one is
 * refused. A leader that is paused or partitioned does not refuse connections, so these cases still rely on the
 * timeout.
 *
 * <p>The election is forced, and would depose even a live leader. So a majority of the voters must confirm that the
 * leader is down, and of these only the one with the most entries becomes a candidate.
 */
public final class LeaderLossDetector {

    private static final int CONNECT_MILLIS = 200;
    private static final int LISTEN_MILLIS = 100;
    private static final long RPC_TIMEOUT_MILLIS = 300;
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);
    private static final LeaderLoss NOT_LOST = new LeaderLoss("", false, 0, 0);
    private static final Logger LOG = LoggerFactory.getLogger(LeaderLossDetector.class);

    private final Supplier<List<LocalGroup>> groups;
    private final PeerClients peerClients;
    private final Supplier<Socket> sockets;

    public LeaderLossDetector(Supplier<List<LocalGroup>> groups, PeerClients peerClients, Supplier<Socket> sockets) {
        this.groups = groups;
        this.peerClients = peerClients;
        this.sockets = sockets;
    }

    /** Called when the connection to the node at this address has broken; does not block. */
    public void disconnected(String address) {
        for (var group : groups.get()) {
            var leader = group.leader();
            if (leader != null && leader.address().equals(address) && !group.leads()) {
                Thread.ofVirtual().name("leader-loss").start(() -> replace(group, leader));
            }
        }
    }

    /**
     * Retries until the election timeout takes over, because a round can end without a candidate: the chosen one may
     * fail too, or a log may grow between two reports.
     */
    private void replace(LocalGroup group, ClusterNode leader) {
        var here = group.division();
        if (here == null) {
            return;
        }
        long deadline = System.nanoTime()
                + TimeUnit.MILLISECONDS.toNanos(here.properties().minRpcTimeoutMs());
        do {
            var own = probe(group, leader.peer());
            if (own.isLost() && isChosen(own, askOtherVoters(group, here, leader), here)) {
                LOG.info("the process of {} has exited: starting an election in group={}", leader.node(), group.name());
                group.standForElection(own.term());
                return;
            }
            LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
        } while (leader.equals(group.leader()) && System.nanoTime() - deadline < 0);
    }

    /** A voter that does not confirm the loss may already be a candidate, and a second one would split the vote. */
    private static boolean isChosen(LeaderLoss own, List<LeaderLoss> others, RaftServer.Division here) {
        boolean isMajority =
                (1 + others.size()) * 2 > here.getRaftConf().getCurrentPeers().size();
        return isMajority && others.stream().allMatch(other -> other.isLost() && isAhead(own, other));
    }

    /** Returns the reports of those that respond in time. */
    private List<LeaderLoss> askOtherVoters(LocalGroup group, RaftServer.Division here, ClusterNode leader) {
        var voters = here.getRaftConf().getCurrentPeers();
        var request = new AskLeaderLoss(group.name(), leader.peer());
        // Each voter connects to the leader before it responds.
        long timeoutMillis = peerClients.roundTrips().timeoutMillis(leader.address(), RPC_TIMEOUT_MILLIS);
        var asked = voters.stream()
                .filter(voter -> !voter.getId().equals(here.getId())
                        && !voter.getId().toString().equals(leader.peer()))
                .map(voter -> peerClients.ask(peerClients.addressOf(voter), request, timeoutMillis))
                .toList();
        return asked.stream()
                .map(LeaderLossDetector::lossOf)
                .filter(Objects::nonNull)
                .toList();
    }

    private static @Nullable LeaderLoss lossOf(CompletableFuture<PeerResponse> answer) {
        return answer.handle((value, _) -> value instanceof LeaderLoss loss ? loss : null)
                .join();
    }

    /**
     * Whether the first peer should be the candidate rather than the second. Ties are broken so that exactly one is
     * chosen.
     */
    public static boolean isAhead(LeaderLoss one, LeaderLoss other) {
        if (one.term() != other.term()) {
            return one.term() > other.term();
        }
        return one.index() != other.index()
                ? one.index() > other.index()
                : one.peer().compareTo(other.peer()) > 0;
    }

    /** Reports whether the given peer, the last known leader, has died, and where the local log ends. */
    public LeaderLoss probe(LocalGroup group, String peer) {
        var here = group.division();
        var leader = group.leader();
        if (here == null
                || leader == null
                || !leader.peer().equals(peer)
                || !isGone(leader.address(), peerClients.roundTrips(), sockets)) {
            return NOT_LOST;
        }
        TermIndex last;
        try {
            last = here.getRaftLog().getLastEntryTermIndex();
        } catch (IllegalStateException _) {
            return NOT_LOST; // the replica has been closed
        }
        // A replica that may not lead reports an empty log, so that another becomes the candidate.
        return last == null || !group.state().trust().permits(Duty.LEAD)
                ? new LeaderLoss(here.getId().toString(), true, 0, -1)
                : new LeaderLoss(here.getId().toString(), true, last.getTerm(), last.getIndex());
    }

    /**
     * Whether the host is up but no process listens on the port. A proxy in front of a dead node accepts the
     * connection and closes it immediately; a live node sends data or waits for the caller.
     */
    public static boolean isGone(String address, RoundTrips roundTrips, Supplier<Socket> sockets) {
        int connectMillis = (int) roundTrips.timeoutMillis(address, CONNECT_MILLIS);
        var target = PeerAddress.parse(address);
        try (var socket = sockets.get()) {
            socket.connect(new InetSocketAddress(PeerNames.of(target.host())[0], target.port()), connectMillis);
            socket.setSoTimeout(LISTEN_MILLIS);
            return isEnded(socket);
        } catch (ConnectException e) {
            return true;
        } catch (IOException e) {
            LOG.debug("{} does not respond, but its process may still be running", address, e);
            return false;
        }
    }

    private static boolean isEnded(Socket socket) {
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (IOException e) {
            return true; // connection reset
        }
    }
}

package io.holdfast.raft.group;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerRequest.AskLeaderLoss;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerResponse.LeaderLoss;
import io.holdfast.raft.transport.PeerAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has a follower stand for election as soon as the leader's process has died. Ratis waits until it has heard nothing for
 * the election timeout, but the operating system tells at once: the connection breaks, and a new one is refused. A
 * leader that is paused or cut off refuses nothing, so the timeout remains for these cases.
 *
 * <p>The election is forced, which also a living leader would lose. So a majority of the voters must find the leader
 * gone, and of these only the one with the most entries stands.
 */
public final class LeaderLossDetector {

    private static final int CONNECT_MILLIS = 200;
    private static final int LISTEN_MILLIS = 100;
    private static final long ASK_MILLIS = 300;
    private static final Logger LOG = LoggerFactory.getLogger(LeaderLossDetector.class);

    private final Supplier<List<LocalGroup>> groups;
    private final PeerClients peerClients;

    public LeaderLossDetector(Supplier<List<LocalGroup>> groups, PeerClients peerClients) {
        this.groups = groups;
        this.peerClients = peerClients;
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

    private void replace(LocalGroup group, ClusterNode leader) {
        var own = look(group, leader.peer());
        var here = group.division();
        if (!own.isLost() || here == null) {
            return;
        }
        var voters = here.getRaftConf().getCurrentPeers();
        var question = new AskLeaderLoss(group.name(), leader.peer());
        var asked = voters.stream()
                .filter(voter -> !voter.getId().equals(here.getId())
                        && !voter.getId().toString().equals(leader.peer()))
                .map(voter -> peerClients.ask(voter.getAddress(), question, ASK_MILLIS))
                .toList();
        var losses = asked.stream()
                .map(LeaderLossDetector::lossOf)
                .filter(Objects::nonNull)
                .toList();
        boolean isMajority = (1 + losses.size()) * 2 > voters.size();
        if (isMajority && losses.stream().allMatch(other -> isAhead(own, other))) {
            LOG.info("the process of {} has ended: standing for election in group={}", leader.node(), group.name());
            group.standForElection(own.term());
        }
    }

    private static @Nullable LeaderLoss lossOf(CompletableFuture<PeerResponse> answer) {
        return answer.handle((value, _) -> value instanceof LeaderLoss loss && loss.isLost() ? loss : null)
                .join();
    }

    /** Whether the first is to stand; of two with the same entries, one of them always is. */
    public static boolean isAhead(LeaderLoss one, LeaderLoss other) {
        if (one.term() != other.term()) {
            return one.term() > other.term();
        }
        return one.index() != other.index()
                ? one.index() > other.index()
                : one.peer().compareTo(other.peer()) > 0;
    }

    /** Whether this peer, the group's leader as far as this node knows, is gone, and how much of the log is here. */
    public LeaderLoss look(LocalGroup group, String peer) {
        var here = group.division();
        var leader = group.leader();
        if (here == null || leader == null || !leader.peer().equals(peer) || !isGone(leader.address())) {
            return new LeaderLoss("", false, 0, 0);
        }
        return at(here);
    }

    private static LeaderLoss at(RaftServer.Division here) {
        var last = here.getRaftLog().getLastEntryTermIndex();
        return last == null
                ? new LeaderLoss(here.getId().toString(), true, 0, -1)
                : new LeaderLoss(here.getId().toString(), true, last.getTerm(), last.getIndex());
    }

    /**
     * Whether the host is there and nobody listens at the port. A proxy before the node accepts the connection and ends it
     * at once; a node that is there sends something, or waits for its peer to begin.
     */
    public static boolean isGone(String address) {
        var target = PeerAddress.parse(address);
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(target.host(), target.port()), CONNECT_MILLIS);
            socket.setSoTimeout(LISTEN_MILLIS);
            return isEnded(socket);
        } catch (ConnectException e) {
            return true;
        } catch (IOException e) {
            LOG.debug("{} does not answer, which does not say that its process has ended", address, e);
            return false;
        }
    }

    private static boolean isEnded(Socket socket) {
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (IOException e) {
            return true; // reset
        }
    }
}

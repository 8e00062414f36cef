package io.holdfast.raft.ratis;

import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the connections open that this node needs to become the leader of a group: for each other member, one for the
 * votes and one for the first appends. With little CPU time, TLS handshakes take longer than the election timeout, so
 * an election that had to connect would fail, and would discard its work.
 */
final class ElectionConnections implements AutoCloseable {

    /** A connection without a reply for this long is replaced, because a firewall may have forgotten it. */
    private static final long REPLY_MILLIS = 2_000;

    private record Target(RaftGroupId group, String address) {}

    private final RaftServer server;
    private final SocketTransport.Endpoint endpoint;
    private final Map<Target, Link> links = new HashMap<>();
    private final PeriodicTask maintenance;
    private boolean isClosed;

    /** The connections to one member of one group. */
    private final class Link {

        private final String address;
        private @Nullable VoteStream votes;
        private @Nullable AppendStream appends;

        private Link(Target target) {
            this.address = target.address();
        }

        VoteStream votes() {
            var timeout = Duration.ofMillis(endpoint.roundTrips().timeoutMillis(address, REPLY_MILLIS));
            if (votes != null && votes.isBroken(timeout)) {
                close();
            }
            if (votes == null) {
                votes = VoteStream.open(endpoint.tls().channelTo(address));
            }
            return votes;
        }

        AppendStream appends() {
            if (appends == null || appends.hasEnded()) {
                appends = AppendStream.open(endpoint.tls().channelTo(address));
            }
            return appends;
        }

        void close() {
            if (votes != null) {
                votes.close();
            }
            if (appends != null) {
                appends.close();
            }
            votes = null;
            appends = null;
        }
    }

    ElectionConnections(RaftServer server, SocketTransport.Endpoint endpoint) {
        this.server = server;
        this.endpoint = endpoint;
        this.maintenance = endpoint.scheduler().task(PeriodicWork.ELECTION_CONNECTIONS, this::maintain);
    }

    void start() {
        maintenance.startAfter(PeriodicWork.ELECTION_CONNECTIONS.period());
    }

    synchronized Future<RequestVoteReplyProto> requestVote(
            RaftGroupId group, String address, RequestVoteRequestProto request) throws IOException {
        if (isClosed) {
            throw new IOException("the Raft server is closed");
        }
        return linkTo(new Target(group, address)).votes().request(request);
    }

    /** Returns a stream that the caller must close. The next one is opened within a second. */
    synchronized AppendStream takeAppendStream(RaftGroupId group, String address) {
        var link = linkTo(new Target(group, address));
        var taken = link.appends();
        link.appends = null;
        return taken;
    }

    private Link linkTo(Target target) {
        return links.computeIfAbsent(target, Link::new);
    }

    private void maintain() {
        var targets = targets();
        synchronized (this) {
            links.forEach((target, link) -> {
                if (!targets.contains(target)) {
                    link.close();
                }
            });
            links.keySet().retainAll(targets);
            if (!isClosed) {
                targets.stream().map(this::linkTo).forEach(link -> {
                    link.votes();
                    link.appends();
                });
            }
        }
    }

    private Set<Target> targets() {
        var targets = new HashSet<Target>();
        for (var group : server.getGroupIds()) {
            try {
                server.getDivision(group).getRaftConf().getCurrentPeers().stream()
                        .filter(peer -> !peer.getId().equals(server.getId()))
                        .forEach(peer -> targets.add(
                                new Target(group, endpoint.addresses().apply(peer))));
            } catch (IOException _) {
                // The group has been closed meanwhile.
            }
        }
        return targets;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        maintenance.stop();
        links.values().forEach(Link::close);
    }
}

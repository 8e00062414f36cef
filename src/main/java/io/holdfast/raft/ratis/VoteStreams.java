package io.holdfast.raft.ratis;

import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.raft.peer.PeerTls;
import io.holdfast.raft.peer.RoundTrips;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Keeps a {@link VoteStream} open on each long link of each group, so that an election need not connect first. */
final class VoteStreams implements AutoCloseable {

    /** A voter syncs its vote to disk before it replies. */
    private static final long REPLY_MILLIS = 250;

    private record Target(RaftGroupId group, String address) {}

    private final RaftServer server;
    private final PeerTls tls;
    private final Function<RaftPeer, String> addresses;
    private final RoundTrips roundTrips;
    private final Map<Target, VoteStream> streams = new ConcurrentHashMap<>();
    private final PeriodicTask maintenance;

    VoteStreams(RaftServer server, SocketTransport.Endpoint endpoint) {
        this.server = server;
        this.tls = endpoint.tls();
        this.addresses = endpoint.addresses();
        this.roundTrips = endpoint.roundTrips();
        this.maintenance = endpoint.scheduler().task(PeriodicWork.VOTE_STREAMS, this::maintain);
    }

    void start() {
        maintenance.startAfter(PeriodicWork.VOTE_STREAMS.period());
    }

    /** Returns null if the request has to be sent on a new connection. Repeating a vote request is harmless. */
    @Nullable
    RequestVoteReplyProto request(String address, RequestVoteRequestProto request) throws InterruptedException {
        var group =
                RaftGroupId.valueOf(request.getServerRequest().getRaftGroupId().getId());
        var stream = streams.get(new Target(group, address));
        return stream == null ? null : stream.request(request, roundTrips.timeoutMillis(address, REPLY_MILLIS));
    }

    private void maintain() {
        var targets = roundTrips.hasLongLinks() ? longLinks() : Set.<Target>of();
        synchronized (this) {
            streams.forEach((target, stream) -> {
                if (stream.hasEnded() || !targets.contains(target)) {
                    streams.remove(target);
                    stream.close();
                }
            });
            if (maintenance.isRunning()) {
                targets.forEach(target ->
                        streams.computeIfAbsent(target, _ -> VoteStream.open(tls.channelTo(target.address()))));
            }
        }
    }

    private Set<Target> longLinks() {
        var targets = new HashSet<Target>();
        for (var group : server.getGroupIds()) {
            try {
                server.getDivision(group).getRaftConf().getCurrentPeers().stream()
                        .map(addresses)
                        .filter(roundTrips::isLong)
                        .forEach(address -> targets.add(new Target(group, address)));
            } catch (IOException _) {
                // The group has been closed meanwhile.
            }
        }
        return targets;
    }

    @Override
    public synchronized void close() {
        maintenance.stop();
        streams.values().forEach(VoteStream::close);
    }
}

package io.holdfast.raft.ratis;

import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.raft.peer.PeerService;
import io.holdfast.raft.peer.PeerTls;
import io.holdfast.raft.peer.RoundTrips;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/** Plugs {@link io.holdfast.raft.transport} into Ratis, which creates this class by its name. */
public final class SocketTransport implements RpcType {

    /**
     * The configuration of a node's peer port.
     *
     * @param addresses the current address of a group's member
     * @param service the service that shares the Raft port
     * @param interceptors applied to each Raft request, in reverse order
     */
    public record Endpoint(
            InetSocketAddress address,
            PeerTls tls,
            Function<RaftPeer, String> addresses,
            RoundTrips roundTrips,
            PeriodicScheduler scheduler,
            PeerService service,
            List<ServerInterceptor> interceptors,
            RoleThreads threads) {

        /** The parameters for Ratis' server. */
        public Parameters parameters() {
            var parameters = new Parameters();
            parameters.put(Endpoint.class.getName(), this, Endpoint.class);
            return parameters;
        }
    }

    private record Factory(Endpoint endpoint) implements ServerFactory {

        @Override
        public RpcType getRpcType() {
            return new SocketTransport();
        }

        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer server) {
            return new SocketServerRpc(server, endpoint);
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
            var connections = ((SocketServerRpc) server.getRaftServer().getServerRpc()).connections();
            Supplier<String> address = () -> endpoint.addresses().apply(follower.getPeer());
            return new QuietLogAppender(
                    server,
                    leader,
                    follower,
                    () -> endpoint.tls().channelTo(address.get()),
                    () -> connections
                            .to(server.getMemberId().getGroupId(), address.get())
                            .takeAppendStream());
        }
    }

    @Override
    public String name() {
        return SocketTransport.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(Objects.requireNonNull(parameters.get(Endpoint.class.getName(), Endpoint.class)));
    }
}

package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.raft.peer.PeerMessages;
import io.holdfast.raft.peer.PeerService;
import io.holdfast.raft.peer.PeerTls;
import io.holdfast.raft.peer.RoundTrips;
import io.holdfast.raft.transport.PeerAddress;
import io.holdfast.security.tls.NodeCertificates;
import io.holdfast.testing.Authority;
import io.holdfast.testing.Eventually;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** A group of Ratis servers that uses only Holdfast's transport, so that no watchdog hides lost messages. */
final class BareGroup implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final int SNAPSHOT_BYTES = 100_000;

    private final Path directory;
    private final Authority authority;
    private final RaftGroupId group = RaftGroupId.randomId();
    private final List<RaftServer> servers = new CopyOnWriteArrayList<>();
    private Consumer<RaftProperties> tuning = _ -> {};
    private Function<String, List<ServerInterceptor>> interceptors = _ -> List.of();
    private Supplier<Socket> sockets = Socket::new;
    private Observer observer = new Observer() {};

    /** Receives the callbacks of the state machines, on Ratis' threads. */
    interface Observer {

        default void leaderChanged(RaftServer.Division replica) {}

        default void steppedDown(RaftServer.Division replica) {}
    }

    /** A state machine without state, whose snapshot spans many chunks. */
    private final class Machine extends BaseStateMachine {

        private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();

        @Override
        public void initialize(RaftServer server, RaftGroupId group, RaftStorage files) throws IOException {
            super.initialize(server, group, files);
            storage.init(files);
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }

        @Override
        public StateMachineStorage getStateMachineStorage() {
            return storage;
        }

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            var entry = transaction.getLogEntry();
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return CompletableFuture.completedFuture(Message.EMPTY);
        }

        @Override
        public long takeSnapshot() throws IOException {
            var at = getLastAppliedTermIndex();
            Files.write(storage.getSnapshotFile(at.getTerm(), at.getIndex()).toPath(), new byte[SNAPSHOT_BYTES]);
            storage.loadLatestSnapshot();
            return at.getIndex();
        }

        @Override
        public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
            observer.leaderChanged(replicaOf(getServer().join()));
        }

        @Override
        public void notifyNotLeader(Collection<TransactionContext> undecided) {
            if (getServer().join().getLifeCycleState().isRunning()) {
                observer.steppedDown(replicaOf(getServer().join()));
            }
        }

        @Override
        public void pause() {
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }

        @Override
        public void reinitialize() {
            setLastAppliedTermIndex(storage.loadLatestSnapshot().getTermIndex());
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }
    }

    /** @param authority the certificate authority, or null to disable TLS */
    BareGroup(Path directory, Authority authority) {
        this.directory = directory;
        this.authority = authority;
    }

    /** Changes the settings of servers that start after this call. */
    BareGroup tuned(Consumer<RaftProperties> changes) {
        tuning = changes;
        return this;
    }

    /** Sets the interceptors of each server, by its name. */
    BareGroup intercepted(Function<String, List<ServerInterceptor>> byServer) {
        interceptors = byServer;
        return this;
    }

    BareGroup connectingWith(Supplier<Socket> unconnected) {
        sockets = unconnected;
        return this;
    }

    BareGroup observed(Observer callbacks) {
        observer = callbacks;
        return this;
    }

    RaftServer.Division replicaOf(RaftServer server) {
        try {
            return server.getDivision(group);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The file with a server's term and vote. */
    Path voteFile(String name) {
        return directory.resolve(name).resolve(group.getUuid().toString()).resolve("current/raft-meta");
    }

    RaftGroupId id() {
        return group;
    }

    static RaftPeer peer(String name, int port) {
        return RaftPeer.newBuilder().setId(name).setAddress("127.0.0.1:" + port).build();
    }

    /**
     * Starts a server, with its files if it has run before.
     *
     * @param port the port to listen on, which may differ from the one in the server's advertised address
     * @param members the initial members; empty if a leader will add the server
     */
    RaftServer start(RaftPeer self, int port, List<RaftPeer> members) throws IOException {
        var name = self.getId().toString();
        var certificates = authority == null ? null : NodeCertificates.of(authority.bundle(name));
        var settings = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(
                settings, List.of(directory.resolve(name).toFile()));
        // A long election timeout, so that only a transfer changes the leader; a group's first election comes sooner.
        RaftServerConfigKeys.Rpc.setTimeoutMin(settings, TimeDuration.ONE_SECOND.multiply(10));
        RaftServerConfigKeys.Rpc.setTimeoutMax(settings, TimeDuration.ONE_SECOND.multiply(20));
        if (!members.isEmpty()) {
            RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(settings, TimeDuration.ONE_MILLISECOND.multiply(50));
            RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(settings, TimeDuration.ONE_MILLISECOND.multiply(99));
        }
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(settings, SizeInBytes.valueOf(SNAPSHOT_BYTES / 10));

        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(settings, RatisSettings.APPENDER_BUFFER);
        RaftServerConfigKeys.setStagingTimeout(settings, TimeDuration.ONE_MINUTE);
        RaftConfigKeys.Rpc.setType(settings, new SocketTransport());
        tuning.accept(settings);
        var service =
                new PeerService(new PeerMessages(new Codec(List.of())), _ -> null, ForkJoinPool.commonPool(), () -> 0);
        var tls = certificates == null ? PeerTls.NONE : PeerTls.of(certificates);
        var parameters = new SocketTransport.Endpoint(
                        new InetSocketAddress("127.0.0.1", port),
                        tls.over(sockets),
                        RaftPeer::getAddress,
                        new RoundTrips(),
                        new PeriodicScheduler(),
                        service,
                        interceptors.apply(name),
                        new RoleThreads())
                .parameters();

        var server = RaftServer.newBuilder()
                .setServerId(self.getId())
                .setGroup(RaftGroup.valueOf(group, members))
                .setStateMachine(new Machine())
                .setProperties(settings)
                .setParameters(parameters)
                .setOption(Files.exists(voteFile(name)) ? StartupOption.RECOVER : StartupOption.FORMAT)
                .build();
        servers.add(server);
        server.start();
        return server;
    }

    /** Starts one of the initial members at its own address. */
    RaftServer start(RaftPeer self, List<RaftPeer> members) {
        try {
            return start(self, PeerAddress.parse(self.getAddress()).port(), members);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the index of the entry, once it is committed. */
    long append(RaftServer leader) throws IOException {
        return append(leader, "entry");
    }

    long append(RaftServer leader, String content) throws IOException {
        var info = leader.getDivision(group).getInfo();
        Eventually.within(TIMEOUT, info::isLeaderReady);
        var reply = submit(leader, content);
        assertThat(reply).succeedsWithin(TIMEOUT).matches(it -> it.isSuccess());
        return reply.join().getLogIndex();
    }

    CompletableFuture<RaftClientReply> submit(RaftServer leader, String content) throws IOException {
        return leader.submitClientRequestAsync(RaftClientRequest.newBuilder()
                .setClientId(ClientId.randomId())
                .setServerId(leader.getId())
                .setGroupId(group)
                .setMessage(Message.valueOf(content))
                .setType(RaftClientRequest.writeRequestType())
                .build());
    }

    void transfer(RaftServer from, RaftServer to) {
        Eventually.within(TIMEOUT, () -> {
            from.transferLeadership(
                    new TransferLeadershipRequest(ClientId.randomId(), from.getId(), group, 0, to.getId(), 5_000));
            return replicaOf(to).getInfo().isLeader();
        });
    }

    /** Makes a follower a candidate without a pre-vote, as a transfer does. Ratis refuses that in most other states. */
    void forceElection(RaftServer server) throws IOException {
        var replica = server.getDivision(group);
        var leader = replica.getInfo().getLeaderId();
        var last = RatisServer.lastEntry(replica);
        if (leader != null && last != null) {
            server.startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                    .setServerRequest(header(leader.toString(), server.getId().toString()))
                    .setLeaderLastEntry(last.toProto())
                    .build());
        }
    }

    RaftRpcRequestProto header(String from, String to) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8(from))
                .setReplyId(ByteString.copyFromUtf8(to))
                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString()))
                .build();
    }

    void awaitApplied(RaftServer follower, long index) throws IOException {
        var info = follower.getDivision(group).getInfo();
        Eventually.within(TIMEOUT, () -> info.getLastAppliedIndex() >= index);
    }

    /** Adds the second server to a group that consists of the first. */
    void join(RaftServer leader, RaftPeer first, RaftPeer second) throws IOException {
        var joined = leader.setConfigurationAsync(
                new SetConfigurationRequest(ClientId.randomId(), first.getId(), group, 0, List.of(first, second)));
        // Keep appending: Ratis' own appender checks whether the new member has caught up only after an append.
        Eventually.within(TIMEOUT, () -> append(leader) > 0 && joined.isDone());
        assertThat(joined.join().getException()).isNull();
    }

    @Override
    public void close() throws IOException {
        for (var server : servers) {
            server.close();
        }
    }
}

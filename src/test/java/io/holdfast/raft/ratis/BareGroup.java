package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.raft.peer.PeerMessages;
import io.holdfast.raft.peer.PeerService;
import io.holdfast.raft.peer.PeerTls;
import io.holdfast.testing.Authority;
import io.holdfast.tls.NodeCertificates;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** A group of Ratis' servers with nothing of Holdfast but the transport: no watchdog makes up for what that loses. */
final class BareGroup implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofSeconds(60);
    static final int SNAPSHOT_BYTES = 100_000;

    private final Path directory;
    private final Authority authority;
    private final RaftGroupId group = RaftGroupId.randomId();
    private final List<RaftServer> servers = new ArrayList<>();

    /** Has no state, and a snapshot of many chunks. */
    private static final class Machine extends BaseStateMachine {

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

    /** @param authority null for plain text */
    BareGroup(Path directory, Authority authority) {
        this.directory = directory;
        this.authority = authority;
    }

    RaftGroupId id() {
        return group;
    }

    static RaftPeer peer(String name, int port) {
        return RaftPeer.newBuilder().setId(name).setAddress("127.0.0.1:" + port).build();
    }

    /**
     * @param port the one that it listens at, which need not be the one in its address
     * @param ours whether it has our transport, or else Ratis' gRPC
     * @param members none if a leader will add it
     */
    RaftServer start(RaftPeer self, int port, boolean ours, List<RaftPeer> members) throws IOException {
        var name = self.getId().toString();
        var certificates = authority == null ? null : NodeCertificates.of(authority.bundle(name));
        var settings = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(
                settings, List.of(directory.resolve(name).toFile()));
        // Long, so that only a transfer changes the leader; a group's first election comes sooner.
        RaftServerConfigKeys.Rpc.setTimeoutMin(settings, TimeDuration.ONE_SECOND.multiply(10));
        RaftServerConfigKeys.Rpc.setTimeoutMax(settings, TimeDuration.ONE_SECOND.multiply(20));
        if (!members.isEmpty()) {
            RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(settings, TimeDuration.ONE_MILLISECOND.multiply(50));
            RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(settings, TimeDuration.ONE_MILLISECOND.multiply(99));
        }
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(settings, SizeInBytes.valueOf(SNAPSHOT_BYTES / 10));
        var parameters = new Parameters();
        if (ours) {
            RaftConfigKeys.Rpc.setType(settings, new SocketTransport());
            var service = new PeerService(
                    new PeerMessages(new Codec(List.of())), _ -> null, ForkJoinPool.commonPool(), () -> 0);
            var tls = certificates == null ? PeerTls.NONE : PeerTls.of(certificates);
            parameters = new SocketTransport.Endpoint(new InetSocketAddress("127.0.0.1", port), tls, service, List.of())
                    .parameters();
        } else {
            GrpcConfigKeys.Server.setHost(settings, "127.0.0.1");
            GrpcConfigKeys.Server.setPort(settings, port);
            if (certificates != null) {
                GrpcConfigKeys.TLS.setConf(
                        parameters, new GrpcTlsConfig(certificates.keyManager(), certificates.trustManager(), true));
            }
        }
        var server = RaftServer.newBuilder()
                .setServerId(self.getId())
                .setGroup(RaftGroup.valueOf(group, members))
                .setStateMachine(new Machine())
                .setProperties(settings)
                .setParameters(parameters)
                .setOption(RaftStorage.StartupOption.FORMAT)
                .build();
        servers.add(server);
        server.start();
        return server;
    }

    /** Returns the index of the entry, once it is committed. */
    long append(RaftServer leader) throws IOException {
        var info = leader.getDivision(group).getInfo();
        await().pollDelay(Duration.ZERO).atMost(PATIENCE).until(info::isLeaderReady);
        var reply = leader.submitClientRequestAsync(RaftClientRequest.newBuilder()
                .setClientId(ClientId.randomId())
                .setServerId(leader.getId())
                .setGroupId(group)
                .setMessage(Message.valueOf("entry"))
                .setType(RaftClientRequest.writeRequestType())
                .build());
        assertThat(reply).succeedsWithin(PATIENCE).matches(it -> it.isSuccess());
        return reply.join().getLogIndex();
    }

    void awaitApplied(RaftServer follower, long index) throws IOException {
        var info = follower.getDivision(group).getInfo();
        await().atMost(PATIENCE).until(() -> info.getLastAppliedIndex() >= index);
    }

    /** Adds the second to a group of the first alone. */
    void join(RaftServer leader, RaftPeer first, RaftPeer second) throws IOException {
        var joined = leader.setConfigurationAsync(
                new SetConfigurationRequest(ClientId.randomId(), first.getId(), group, 0, List.of(first, second)));
        // Ratis' own appender checks only after an entry whether the new member has caught up.
        await().atMost(PATIENCE).until(() -> append(leader) > 0 && joined.isDone());
        assertThat(joined.join().getException()).isNull();
    }

    @Override
    public void close() throws IOException {
        for (var server : servers) {
            server.close();
        }
    }
}

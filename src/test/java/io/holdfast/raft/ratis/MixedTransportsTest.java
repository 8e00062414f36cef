package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.raft.peer.PeerMessages;
import io.holdfast.raft.peer.PeerService;
import io.holdfast.raft.peer.PeerTls;
import io.holdfast.testing.Authority;
import io.holdfast.testing.Ports;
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
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A group of a server with our transport and one with Ratis' gRPC, which the first version has. With two members, every
 * election and every commit needs both.
 */
class MixedTransportsTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int SNAPSHOT_BYTES = 100_000;

    @TempDir
    private Path directory;

    private final RaftGroupId group = RaftGroupId.randomId();
    private final List<RaftServer> servers = new ArrayList<>();
    private Authority authority;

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

    @AfterEach
    void close() throws IOException {
        for (var server : servers) {
            server.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    void eitherSendsTheOtherASnapshotEntriesAndTheLeadership(boolean oursFirst, boolean tls) throws IOException {
        authority = tls ? Authority.of(directory.resolve("certificates"), "n1", "n2") : null;
        var n1 = peer("n1");
        var n2 = peer("n2");
        var first = start(n1, oursFirst, List.of(n1));
        var second = start(n2, !oursFirst, List.of());
        append(first);
        assertThat(first.snapshotManagement(SnapshotManagementRequest.newCreate(
                                ClientId.randomId(), n1.getId(), group, 0, 30_000, 1))
                        .isSuccess())
                .isTrue();

        var joined = first.setConfigurationAsync(
                new SetConfigurationRequest(ClientId.randomId(), n1.getId(), group, 0, List.of(n1, n2)));

        // Ratis' own appender checks only after an entry whether the new member has caught up.
        await().atMost(PATIENCE).until(() -> append(first) > 0 && joined.isDone());
        assertThat(joined.join().getException()).isNull();
        awaitApplied(second, append(first));
        assertThat(second.getDivision(group)
                        .getStateMachine()
                        .getLatestSnapshot()
                        .getFiles())
                .singleElement()
                .satisfies(file -> assertThat(file.getPath()).hasSize(SNAPSHOT_BYTES));

        await().atMost(PATIENCE).until(() -> {
            first.transferLeadership(
                    new TransferLeadershipRequest(ClientId.randomId(), n1.getId(), group, 0, n2.getId(), 5_000));
            return second.getDivision(group).getInfo().isLeader();
        });
        awaitApplied(first, append(second));
    }

    private static RaftPeer peer(String name) {
        return RaftPeer.newBuilder()
                .setId(name)
                .setAddress("127.0.0.1:" + Ports.free())
                .build();
    }

    private RaftServer start(RaftPeer self, boolean ours, List<RaftPeer> members) throws IOException {
        var name = self.getId().toString();
        int port = Integer.parseInt(self.getAddress().split(":", -1)[1]);
        var certificates = authority == null ? null : NodeCertificates.of(authority.bundle(name));
        var settings = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(
                settings, List.of(directory.resolve(name).toFile()));
        // Long, so that only the transfer changes the leader; a group's first election comes sooner.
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
    private long append(RaftServer leader) throws IOException {
        var info = leader.getDivision(group).getInfo();
        await().atMost(PATIENCE).until(info::isLeaderReady);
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

    private void awaitApplied(RaftServer follower, long index) throws IOException {
        var info = follower.getDivision(group).getInfo();
        await().atMost(PATIENCE).until(() -> info.getLastAppliedIndex() >= index);
    }
}

package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.raft.peer.PeerMessages;
import io.holdfast.raft.peer.PeerService;
import io.holdfast.raft.peer.PeerTls;
import io.holdfast.raft.peer.RoundTrips;
import io.holdfast.testing.Authority;
import io.holdfast.testing.Eventually;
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
import org.apache.ratis.conf.RaftProperties;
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

/** A group of Ratis servers that uses only Holdfast's transport, so that no watchdog hides lost messages. */
final class BareGroup implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final int SNAPSHOT_BYTES = 100_000;

    private final Path directory;
    private final Authority authority;
    private final RaftGroupId group = RaftGroupId.randomId();
    private final List<RaftServer> servers = new ArrayList<>();

    /** A state machine without state, whose snapshot spans many chunks. */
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

    /** @param authority the certificate authority, or null to disable TLS */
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
        var service =
                new PeerService(new PeerMessages(new Codec(List.of())), _ -> null, ForkJoinPool.commonPool(), () -> 0);
        var tls = certificates == null ? PeerTls.NONE : PeerTls.of(certificates);
        var parameters = new SocketTransport.Endpoint(
                        new InetSocketAddress("127.0.0.1", port),
                        tls,
                        RaftPeer::getAddress,
                        new RoundTrips(),
                        new PeriodicScheduler(),
                        service,
                        List.of(),
                        new RoleThreads())
                .parameters();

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
        return append(leader, "entry");
    }

    long append(RaftServer leader, String content) throws IOException {
        var info = leader.getDivision(group).getInfo();
        Eventually.within(TIMEOUT, info::isLeaderReady);
        var reply = leader.submitClientRequestAsync(RaftClientRequest.newBuilder()
                .setClientId(ClientId.randomId())
                .setServerId(leader.getId())
                .setGroupId(group)
                .setMessage(Message.valueOf(content))
                .setType(RaftClientRequest.writeRequestType())
                .build());
        assertThat(reply).succeedsWithin(TIMEOUT).matches(it -> it.isSuccess());
        return reply.join().getLogIndex();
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

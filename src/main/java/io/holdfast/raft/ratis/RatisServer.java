package io.holdfast.raft.ratis;

import io.holdfast.concurrent.PlatformThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thin wrapper around Ratis' server, which runs under one peer id. See docs/internals/ratis.md. */
public final class RatisServer implements AutoCloseable {

    /** The results after which Ratis keeps a transfer pending, with no timeout. Only its message names them. */
    private static final Pattern IMMEDIATE_FAILURE =
            Pattern.compile("COMPLETED_EXCEPTIONALLY|NULL_LOG_APPENDER|NULL_FOLLOWER");

    private static final Logger LOG = LoggerFactory.getLogger(RatisServer.class);

    private final RaftServer server;
    private final ConsensusRequestInterceptor interceptor;
    private final RoleThreads threads;
    private final ClientId self = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();

    RatisServer(RaftServer server, ConsensusRequestInterceptor interceptor, RoleThreads threads) {
        this.server = server;
        this.interceptor = interceptor;
        this.threads = threads;
    }

    /**
     * Creates a server that has not started yet, with the groups whose logs are on its disk.
     *
     * @param machines a group's state machine by the id of the group
     * @param interceptor the same interceptor as in the endpoint
     */
    public static RatisServer of(
            String peer,
            StateMachine.Registry machines,
            RaftProperties settings,
            SocketTransport.Endpoint endpoint,
            ConsensusRequestInterceptor interceptor) {
        try {
            var server = RaftServer.newBuilder()
                    .setServerId(RaftPeerId.valueOf(peer))
                    .setStateMachineRegistry(machines)
                    .setProperties(settings)
                    .setParameters(endpoint.parameters())
                    .setThreadGroup(endpoint.threads())
                    .setOption(RaftStorage.StartupOption.RECOVER)
                    .build();
            return new RatisServer(server, interceptor, endpoint.threads());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns once all groups are open; this server may lead some of them long before. */
    public void start() {
        call(() -> {
            server.start();
            return true;
        });
    }

    /** This server's replica of a group; null if it has none, or has not opened it yet. */
    public RaftServer.@Nullable Division division(RaftGroupId group) {
        try {
            var division = server.getDivision(group);
            // A division has a log before it has a role, and calls to it fail until then.
            return division.getInfo().getCurrentRole() == null ? null : division;
        } catch (IOException e) {
            return null;
        }
    }

    /** See {@link RoleThreads}. */
    public boolean hasLostThread() {
        return threads.hasFailed();
    }

    public boolean isAlive() {
        return !server.getLifeCycleState().isClosingOrClosed();
    }

    /**
     * Opens a group on an empty disk: with its founders, or without peers if the leader will send the configuration.
     */
    public void open(RaftGroupId group, Collection<RaftPeer> peers) {
        require(call(() -> server.groupManagement(GroupManagementRequest.newAdd(
                self, server.getId(), calls.incrementAndGet(), RaftGroup.valueOf(group, peers), true))));
    }

    /** Opens a group whose directory holds only the term and vote of this peer; the leader sends the rest. */
    public void reopen(RaftGroupId group) {
        require(call(() -> server.groupManagement(GroupManagementRequest.newAdd(
                self, server.getId(), calls.incrementAndGet(), RaftGroup.valueOf(group), false))));
    }

    /** Closes a group and keeps its directory; returns once nothing writes there any more. */
    public void close(RaftGroupId group) {
        require(call(() -> server.groupManagement(
                GroupManagementRequest.newRemove(self, server.getId(), calls.incrementAndGet(), group, false, false))));
    }

    /**
     * Appends an entry. The proposer and its call id are in the entry's header, and identify it when it is applied. The
     * caller's thread appends it, since Ratis' server would hand it to another thread and wait for that; it must not be
     * interrupted, or Ratis closes the group.
     */
    public CompletableFuture<RaftClientReply> submit(RaftGroupId group, ClientId proposer, long call, Message message) {
        var request = RaftClientRequest.newBuilder()
                .setClientId(proposer)
                .setServerId(server.getId())
                .setGroupId(group)
                .setCallId(call)
                .setMessage(message)
                .setType(RaftClientRequest.writeRequestType())
                .build();
        return call(() -> division(group) instanceof RaftClientAsynchronousProtocol here
                ? here.submitClientRequestAsync(request)
                : server.submitClientRequestAsync(request));
    }

    /** Changes the members of the group; returns once the change is committed, or throws. */
    public void reconfigure(RaftGroupId group, List<RaftPeer> peers) {
        require(call(() -> server.setConfiguration(new SetConfigurationRequest(
                self,
                server.getId(),
                group,
                calls.incrementAndGet(),
                SetConfigurationRequest.Arguments.newBuilder()
                        .setServersInNewConf(peers)
                        .build()))));
    }

    /**
     * Transfers leadership to a peer; returns once it leads, or throws. After a transfer that fails at once, Ratis
     * refuses all entries until the next election, so this server then steps down.
     */
    public void transfer(RaftGroupId group, RaftPeerId to, long timeoutMillis) {
        var reply = call(() -> server.transferLeadership(new TransferLeadershipRequest(
                self, server.getId(), group, calls.incrementAndGet(), to, timeoutMillis)));
        if (reply.getException() instanceof TransferLeadershipException failure
                && IMMEDIATE_FAILURE
                        .matcher(String.valueOf(failure.getMessage()))
                        .find()) {
            stepDown(group, timeoutMillis);
        }
        require(reply);
    }

    /**
     * Gives up the leadership without a successor, so that the other members elect one after their timeout. This server can
     * be elected again only if it can open new connections.
     */
    public void stepDown(RaftGroupId group, long timeoutMillis) {
        ((SocketServerRpc) server.getServerRpc()).connections().discard(group);
        require(call(() -> server.transferLeadership(new TransferLeadershipRequest(
                self, server.getId(), group, calls.incrementAndGet(), null, timeoutMillis))));
    }

    /**
     * Starts an election without the usual pre-vote, as if the group's leader had asked for it. Does nothing if this
     * server follows another leader by now, the last entry of its log is not of this term, or the replica is closed.
     */
    public void standForElection(RaftServer.Division division, RaftPeerId leader, long term) {
        try {
            startElection(division, leader, term);
        } catch (IllegalStateException | UncheckedIOException e) {
            if (division.getInfo().isAlive()) {
                throw e;
            }
        }
    }

    private void startElection(RaftServer.Division division, RaftPeerId leader, long term) {
        var group = division.getGroup().getGroupId();
        var last = lastEntry(division);
        if (last == null || last.getTerm() != term) {
            return;
        }
        var request = StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(leader.toByteString())
                        .setReplyId(server.getId().toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString())))
                .setLeaderLastEntry(last.toProto())
                .build();
        interceptor.inTurn(group.toByteString(), () -> call(() -> server.startLeaderElection(request)));
    }

    /** The entry by which elections compare this replica; null if it has neither a log nor a snapshot. */
    public static @Nullable TermIndex lastEntry(RaftServer.Division division) {
        var last = division.getRaftLog().getLastEntryTermIndex();
        var snapshot = division.getStateMachine().getLatestSnapshot();
        return last == null && snapshot != null ? snapshot.getTermIndex() : last;
    }

    private interface Call<T> {
        T run() throws IOException;
    }

    private <T> T call(Call<T> call) {
        try {
            return call.run();
        } catch (IOException e) {
            threads.inspect(e);
            throw new UncheckedIOException(e);
        } catch (RuntimeException | OutOfMemoryError e) {
            threads.inspect(e);
            throw e;
        }
    }

    private static void require(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            var failure = reply.getException();
            throw new IllegalStateException(failure == null ? "refused" : failure.getMessage(), failure);
        }
    }

    /**
     * Closes the server within a time limit. Ratis can wait indefinitely for a snapshot that a broken disk cannot
     * store, and the process must exit anyway.
     */
    public void close(Duration timeout) {
        var closing = PlatformThreads.start("engine-close", this::close);
        try {
            if (!closing.join(timeout)) {
                LOG.warn("the Raft server did not close within {}; continuing the shutdown", timeout);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        call(() -> {
            server.close();
            return true;
        });
    }
}

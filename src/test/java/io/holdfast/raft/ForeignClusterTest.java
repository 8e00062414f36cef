package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.PeerState;
import io.holdfast.core.Payload;
import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.config.NodeProperties;
import io.holdfast.raft.membership.FailureDetector;
import io.holdfast.raft.membership.LeaderHints;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerMessages;
import io.holdfast.raft.peer.PeerMessenger;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerServer;
import io.holdfast.raft.peer.PeerService;
import io.holdfast.raft.peer.PeerTls;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.testing.Slow;
import io.holdfast.testing.counter.CounterPrimitive;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests what happens when a node's address is taken over by a different node, as when restarted containers get new
 * addresses.
 */
@Slow
class ForeignClusterTest {

    private static final long OURS = 7;
    private static final Duration SOON = Duration.ofSeconds(10);

    private final Codec codec = new Codec(List.of(CounterPrimitive.COUNTERS));
    private final PeerMessages messages = new PeerMessages(codec);
    private final PeerClients peerClients = new PeerClients(messages, PeerTls.NONE, () -> OURS, RaftPeer::getAddress);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicInteger connections = new AtomicInteger();
    private volatile long cluster = OURS;
    private PeerServer server;

    /** The responding node is n3. */
    @BeforeEach
    void answer() throws IOException {
        var service = new PeerService(
                messages,
                request -> request instanceof PeerRequest.Introduce
                        ? new PeerResponse.Introduction("test", "n3", "", "", 3, Map.of(), List.of())
                        : new PeerResponse.Pong("n3", "", List.of()),
                threads,
                () -> cluster);
        var counting = new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                connections.incrementAndGet();
                return next.startCall(call, headers);
            }
        };
        server = PeerServer.of(ServerInterceptors.intercept(service.definition(), counting), Ports.free());
    }

    @AfterEach
    void close() {
        peerClients.close();
        server.stop();
        threads.shutdownNow();
    }

    private PeerDirectory peerDirectory(String self, String... others) {
        var all = new ArrayList<>(List.of(self + "/127.0.0.1:1/http://127.0.0.1:8081"));
        for (var other : others) {
            all.add(other + "/127.0.0.1:" + server.port() + "/http://127.0.0.1:8082");
        }
        return PeerDirectory.of(
                new NodeProperties(self, null, "127.0.0.1", 0), new ClusterProperties("test", all), 8080);
    }

    private PeerResponse ask(PeerRequest request) {
        return peerClients
                .ask("127.0.0.1:" + server.port(), request, SOON.toMillis())
                .join();
    }

    /** If the wrong node acknowledged an invalidation, the intended node would serve its stale copy forever. */
    @Test
    void requestsForAnotherNodeAreNotAnswered() {
        var peerDirectory = peerDirectory("n2");
        var messenger = new PeerMessenger(peerDirectory, peerClients, threads);
        messenger.receive(request -> request);
        var request = new Payload(new byte[] {7});

        assertThat(messenger.deliver(new PeerRequest.ComponentMessage("n2", request)))
                .isEqualTo(new PeerResponse.Carried(request));
        assertThat(messenger.deliver(new PeerRequest.ComponentMessage("n3", request)))
                .isEqualTo(new PeerResponse.Declined("this is n2, not n3"));
    }

    @Test
    void aNodeOfAnotherClusterAnswersOnlyIdentityRequests() {
        var introduce = new PeerRequest.Introduce("test", "n1", "");
        assertThat(ask(new PeerRequest.Ping())).isInstanceOf(PeerResponse.Pong.class);

        cluster = 8;

        assertThat(ask(new PeerRequest.Ping())).isInstanceOf(PeerResponse.Declined.class);
        assertThat(ask(introduce)).isInstanceOf(PeerResponse.Introduction.class);
    }

    /** It would keep the positions, and later hold them against the nodes of its own cluster that have these names. */
    @Test
    void aNodeWithoutAClusterAcceptsNoReports() {
        cluster = 0;

        assertThat(ask(new PeerRequest.ReportPositions("n2", List.of()))).isInstanceOf(PeerResponse.Declined.class);
        assertThat(ask(new PeerRequest.Introduce("test", "n1", ""))).isInstanceOf(PeerResponse.Introduction.class);
    }

    @Test
    void theAddressIsResolvedAgainIfAnotherNodeAnswers() {
        var failureDetector = failureDetector(peerDirectory("n1", "n2"));
        pingUntil(failureDetector, 3);

        cluster = 8;

        pingUntil(failureDetector, 6);
        assertThat(failureDetector.state("n2")).isNotEqualTo(PeerState.ALIVE);
    }

    /** Covers the period before the replaced node is removed from the cluster. */
    @Test
    void aNodeRegisteredAtAFormerNodesAddressKeepsItsConnections() {
        var failureDetector = failureDetector(peerDirectory("n1", "n2", "n3"));

        Eventually.until(
                () -> {
                    ping(failureDetector);
                    return failureDetector.state("n3") == PeerState.ALIVE
                            && failureDetector.state("n2") == PeerState.FAILED;
                },
                () -> "n3 is " + failureDetector.state("n3") + ", n2 is " + failureDetector.state("n2"));

        assertThat(connections).hasValue(1);
    }

    private FailureDetector failureDetector(PeerDirectory peerDirectory) {
        return new FailureDetector(peerDirectory, peerClients, new LeaderHints(peerDirectory));
    }

    private void pingUntil(FailureDetector failureDetector, int wanted) {
        Eventually.until(
                () -> {
                    ping(failureDetector);
                    return connections.get() >= wanted;
                },
                () -> connections + " connections");
    }

    private void ping(FailureDetector failureDetector) {
        failureDetector.tick(
                System.nanoTime() / 1_000_000, node -> peerClients.ping(node.address(), new PeerRequest.Ping(), 2_000));
    }
}

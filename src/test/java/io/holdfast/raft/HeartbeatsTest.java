package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.raft.peer.PeerMessages;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerServer;
import io.holdfast.raft.peer.PeerService;
import io.holdfast.raft.transport.PeerAddress;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real node beside a stand-in for n2, which records its requests. */
@Slow
@Timeout(300)
class HeartbeatsTest {

    private final List<Class<?>> requests = new CopyOnWriteArrayList<>();

    @TempDir
    private Path root;

    private LocalCluster cluster;
    private PeerServer standIn;

    @BeforeEach
    void start() throws IOException {
        cluster = LocalCluster.open(root, 2, 0).startAll();
        cluster.awaitRegistered();
    }

    @AfterEach
    void close() {
        cluster.close();
        if (standIn != null) {
            standIn.stop();
        }
    }

    @Test
    void heartbeatReplacesTheSeparateRequests() throws IOException {
        var peer = cluster.raftNode("n2");
        var status = new PeerResponse.Status(
                peer.pong(),
                peer.clusterMembership().greetings().forHeartbeat(),
                peer.memory().own(),
                peer.verifier().latest());
        replaceN2(Map.of(PeerRequest.Heartbeat.class, status));

        Eventually.until(() -> Collections.frequency(requests, PeerRequest.Heartbeat.class)
                >= Collections.frequency(requests, PeerRequest.Greet.class) + 3);

        assertThat(requests)
                .doesNotContain(
                        PeerRequest.Ping.class, PeerRequest.ExchangeVerdicts.class, PeerRequest.ReportPositions.class);
    }

    @Test
    void nodeRefusesToStartBesideAnEarlierRelease() throws IOException {
        replaceN2(Map.of(PeerRequest.Features.class, new PeerResponse.Features("n2", 9, 9)));
        cluster.stop("n1");

        assertThatThrownBy(() -> cluster.start("n1"))
                .isInstanceOf(ConfigurationRefusedException.class)
                .hasMessageContainingAll("n2", "Stop all nodes, and start them with this version");
    }

    /** Other requests get an empty response, as from a release that does not know them. */
    private void replaceN2(Map<Class<?>, PeerResponse> responses) throws IOException {
        long mark = cluster.raftNode("n2").identity().clusterMark();
        cluster.stop("n2");
        var service = new PeerService(
                new PeerMessages(new Codec(List.of())),
                request -> {
                    requests.add(request.getClass());
                    return Objects.requireNonNull(responses.get(request.getClass()));
                },
                ForkJoinPool.commonPool(),
                () -> mark);
        standIn = PeerServer.of(
                service.definition(), PeerAddress.parse(cluster.address("n2")).port());
    }
}

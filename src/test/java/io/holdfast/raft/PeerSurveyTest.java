package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.NodeFigures;
import io.holdfast.cluster.NodeFigures.GroupLag;
import io.holdfast.cluster.NodeStatus;
import io.holdfast.cluster.NodeSurvey.Reply;
import io.holdfast.core.FeatureBound;
import io.holdfast.lock.LockPrimitive;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerMessages;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerServer;
import io.holdfast.raft.peer.PeerService;
import io.holdfast.raft.peer.PeerSurvey;
import io.holdfast.runtime.BuildCommit;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node asks the others for their statistics; some of them are down, slow, or not upgraded. */
@Slow
@Concurrent
class PeerSurveyTest {

    private static final NodeFigures FIGURES =
            new NodeFigures("1.2", 5, 6, 7, NodeFigures.UNKNOWN, 8, List.of(new GroupLag("coordination", 3)), null);

    private final PeerMessages messages = new PeerMessages(new Codec(List.of(LockPrimitive.LOCKS)));
    private final PeerClients peerClients = new PeerClients(messages);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private volatile Function<PeerRequest, PeerResponse> answers = request -> response("n2", request);
    private PeerServer server;

    @BeforeEach
    void answer() throws IOException {
        var service = new PeerService(messages, request -> answers.apply(request), threads, () -> 0);
        server = PeerServer.of(service);
    }

    @AfterEach
    void close() {
        peerClients.close();
        server.stop();
        threads.shutdownNow();
    }

    private static PeerResponse response(String node, PeerRequest request) {
        return switch (request) {
            case PeerRequest.Features _ -> new PeerResponse.Features(node, 4, 3);
            case PeerRequest.AskCommit _ -> new PeerResponse.Commit(node, "3f9c1a5");
            default -> new PeerResponse.Figures(node, FIGURES);
        };
    }

    private Map<String, Reply> ask() {
        var n2 = new ClusterNode("n2", "n2", "127.0.0.1:" + server.port(), URI.create("http://127.0.0.1:8082"));
        return new PeerSurvey("n1", () -> FIGURES, peerClients).ask(List.of(n2));
    }

    @Test
    void nodeStatisticsAreTransmittedUnchanged() {
        Eventually.until(() -> ask().get("n2").equals(new Reply.Answered(FIGURES, "3f9c1a5", 4)));
    }

    @Test
    void aResponseFromTheWrongNodeCountsAsMissing() {
        Eventually.until(() -> ask().get("n2") instanceof Reply.Answered);
        answers = request -> response("n3", request);

        assertThat(ask()).containsExactly(Map.entry("n2", new Reply.NoAnswer()));
    }

    @Test
    void aHangingNodeDoesNotBlockTheSurvey() {
        Eventually.until(() -> ask().get("n2") instanceof Reply.Answered);
        var end = new CountDownLatch(1);
        answers = request -> {
            try {
                end.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return response("n2", request);
        };

        assertThat(ask()).containsExactly(Map.entry("n2", new Reply.NoAnswer()));
        end.countDown();
    }

    @Test
    void everyNodeReportsItsStatisticsUntilItStops(@TempDir Path data) throws IOException {
        try (var cluster = LocalCluster.open(data, 3, 1).startAll()) {
            var replies = new HashMap<String, Reply>();
            Eventually.until(() -> {
                replies.putAll(survey(cluster));
                return replies.values().stream().allMatch(PeerSurveyTest::knowsItsLag);
            });

            assertThat(replies).hasSize(3);
            replies.forEach((node, reply) -> {
                var figures = ((Reply.Answered) reply).figures();
                assertThat(reply)
                        .isEqualTo(new Reply.Answered(
                                figures, BuildCommit.current().orElse(null), FeatureBound.CURRENT));
                assertThat(figures.version()).isEqualTo("1.2-" + node);
                assertThat(figures.uptimeMillis()).isPositive();
                assertThat(figures.heapUsedBytes()).isPositive().isLessThanOrEqualTo(figures.heapMaxBytes());
                assertThat(figures.diskFreeBytes()).isPositive().isLessThan(figures.diskTotalBytes());
                assertThat(figures.groups()).extracting(GroupLag::group).containsExactly("coordination", "data-0");
            });

            cluster.stop("n3");

            assertThat(survey(cluster).get("n3")).isEqualTo(new Reply.NoAnswer());
            Eventually.until(() -> survey(cluster).get("n2") instanceof Reply.Answered);
        }
    }

    private static boolean knowsItsLag(Reply reply) {
        return reply instanceof Reply.Answered answered
                && answered.figures().groups().stream().allMatch(group -> group.lag() >= 0);
    }

    private static Map<String, Reply> survey(LocalCluster cluster) {
        var nodes = cluster.node("n1").view().nodes().stream()
                .map(NodeStatus::member)
                .toList();
        return cluster.raftNode("n1").parts().services.survey().ask(nodes);
    }
}

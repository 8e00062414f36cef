package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.FeatureBound;
import io.holdfast.lock.LockPrimitive;
import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.config.NodeProperties;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerMessages;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerServer;
import io.holdfast.raft.peer.PeerService;
import io.holdfast.raft.peer.UpgradeAgreement;
import io.holdfast.testing.Eventually;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node asks others, which are upgraded at some point, which records they can read. */
class UpgradeAgreementTest {

    @TempDir
    Path data;

    private final PeerMessages messages = new PeerMessages(new Codec(List.of(LockPrimitive.LOCKS)));
    private final PeerClients peerClients = new PeerClients(messages);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicInteger questions = new AtomicInteger();
    private volatile int level = FeatureBound.FIRST;
    private volatile int agreed = FeatureBound.FIRST;
    private PeerServer server;

    @BeforeEach
    void answer() throws IOException {
        var service = new PeerService(messages, this::answer, threads, () -> 0);
        server = PeerServer.of(service);
    }

    /** A node of the first version cannot decode the request, and so does not answer. */
    private PeerResponse answer(PeerRequest question) {
        questions.incrementAndGet();
        if (level == FeatureBound.FIRST) {
            throw new IllegalStateException("unknown message between nodes");
        }
        return new PeerResponse.Features("n2", level, agreed);
    }

    @AfterEach
    void close() {
        peerClients.close();
        server.stop();
        threads.shutdownNow();
    }

    private UpgradeAgreement agreement(String... others) {
        var all = new ArrayList<>(List.of("n1/127.0.0.1:1/http://127.0.0.1:8081"));
        for (var other : others) {
            all.add(other + "/127.0.0.1:" + server.port() + "/http://127.0.0.1:8082");
        }
        var node = new NodeProperties("n1", null, "127.0.0.1", 0);
        return new UpgradeAgreement(
                PeerDirectory.of(node, new ClusterProperties("test", all), 8080), peerClients, data);
    }

    private void ask(UpgradeAgreement agreement) {
        int before = questions.get();
        Eventually.until(() -> {
            agreement.tick(true);
            return agreement.isCurrent() || questions.get() > before + 1;
        });
    }

    @Test
    void itWaitsForTheLastNodeAndRemembersThat() {
        var agreement = agreement("n2");
        ask(agreement);
        assertThat(agreement.isCurrent()).isFalse();

        level = FeatureBound.CURRENT;
        ask(agreement);
        Eventually.until(() -> {
            agreement.tick(true);
            return agreement.isCurrent();
        });

        var restarted = agreement("n2");
        server.stop();
        assertThat(restarted.isUndecided()).isTrue();
        Eventually.until(() -> {
            restarted.tick(true);
            return restarted.isCurrent();
        });
    }

    /** All nodes may have been downgraded to the first version, and now be upgraded a second time. */
    @Test
    void theRecordIsVoidOnceAReachableNodeCannotReadAll() throws IOException {
        Files.writeString(data.resolve("feature-level"), Integer.toString(FeatureBound.CURRENT));
        var agreement = agreement("n2");
        assertThat(agreement.isCurrent()).isFalse();

        Eventually.until(() -> {
            agreement.tick(true);
            return !agreement.isUndecided();
        });

        assertThat(agreement.isCurrent()).isFalse();
        assertThat(agreement.level()).isEqualTo(FeatureBound.FIRST);
        assertThat(agreement("n2").isUndecided()).isFalse();

        level = FeatureBound.CURRENT;
        Eventually.until(() -> {
            agreement.tick(true);
            return agreement.isCurrent();
        });
    }

    /** The unreachable node may still run the first version, as n2 has found out. */
    @Test
    void theRecordIsVoidOnceANodeOfThisVersionContradictsIt() throws IOException {
        Files.writeString(data.resolve("feature-level"), Integer.toString(FeatureBound.CURRENT));
        level = FeatureBound.CURRENT;
        var agreement = agreement("n2", "n3");

        Eventually.until(() -> {
            agreement.tick(true);
            return !agreement.isUndecided();
        });

        assertThat(agreement.isCurrent()).isFalse();
    }

    @Test
    void aNodeThatCannotReadAllMayJoinOnlyWhereNothingIsAgreed() {
        var address = "127.0.0.1:" + server.port();
        var agreement = agreement();
        assertThat(agreement.mayJoin(address)).isTrue();

        agreement.tick(true);
        assertThat(agreement.isCurrent()).isTrue();
        assertThat(agreement.mayJoin(address)).isFalse();

        level = FeatureBound.CURRENT;
        assertThat(agreement.mayJoin(address)).isTrue();
    }

    /** It may replace the unreachable one, and must accept what the others accept. */
    @Test
    void aNodeThatJoinsWhileAnotherIsAwayLearnsTheResultFromAMember() {
        level = FeatureBound.CURRENT;
        // Only n2 answers.
        var joined = agreement("n2", "n3");
        ask(joined);
        assertThat(joined.level()).isEqualTo(FeatureBound.FIRST);

        agreed = FeatureBound.CURRENT;
        Eventually.until(() -> {
            joined.tick(true);
            return joined.isCurrent();
        });
        assertThat(joined.level()).isEqualTo(FeatureBound.CURRENT);
    }

    @Test
    void aSingleNodeAgreesByItselfOnceItKnowsThatItIsAlone() {
        var agreement = agreement();

        agreement.tick(false);
        assertThat(agreement.isCurrent()).isFalse();
        agreement.tick(true);
        assertThat(agreement.isCurrent()).isTrue();
    }

    @Test
    void aClusterOfThisVersionAgreesAndLaterDoesNotNeedAllNodes() throws IOException {
        var nodes = new HashMap<String, RaftNode>();
        try (var cluster = LocalCluster.open(data, 3, 0).prepare(nodes::put).startAll()) {
            Eventually.until(() -> nodes.values().stream()
                    .allMatch(node -> node.clusterMembership().features().isCurrent()));

            var away = cluster.awaitLeader();
            cluster.stop(away);
            var other = cluster.followers().getFirst();
            cluster.stop(other);
            cluster.start(other);

            cluster.awaitReady(other);
            assertThat(nodes.get(other).clusterMembership().features().isCurrent())
                    .isTrue();
        }
    }

    /**
     * The part of the roster that was replayed so far may lack a node, and the record does not cover one that joined
     * since.
     */
    @Test
    void aNodeWithoutALeaderDoesNotAssumeThatItKnowsAllOthers() throws IOException {
        try (var cluster = LocalCluster.open(data, 3, 0).startAll()) {
            Eventually.until(() -> cluster.running().stream().allMatch(node -> isCurrent(cluster, node)));
            for (var node : cluster.running()) {
                cluster.stop(node);
            }

            cluster.start("n1");
            Eventually.until(() -> !cluster.raftNode("n1")
                    .clusterMembership()
                    .nodeRegistry()
                    .rows()
                    .isEmpty());
            var clusterMembership = cluster.raftNode("n1").clusterMembership();
            for (int looks = 0; looks < 10; looks++) {
                clusterMembership.tick();
                pause();
            }
            assertThat(isCurrent(cluster, "n1")).isFalse();

            cluster.start("n2");
            cluster.awaitReady("n1");
            assertThat(isCurrent(cluster, "n1")).isTrue();
        }
    }

    private static boolean isCurrent(LocalCluster cluster, String node) {
        return cluster.raftNode(node).clusterMembership().features().isCurrent();
    }

    private static void pause() {
        try {
            Thread.sleep(100);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}

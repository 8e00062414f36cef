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
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a node determines the feature level that its peers support while they are being upgraded. */
@Slow
@Concurrent
class UpgradeAgreementTest {

    @TempDir
    Path data;

    private final PeerMessages messages = new PeerMessages(new Codec(List.of(LockPrimitive.LOCKS)));
    private final PeerClients peerClients = new PeerClients(messages);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicInteger requests = new AtomicInteger();
    private volatile int level = FeatureBound.FIRST;
    private volatile int agreed = FeatureBound.FIRST;
    private PeerServer server;

    @BeforeEach
    void answer() throws IOException {
        var service = new PeerService(messages, this::answer, threads, () -> 0);
        server = PeerServer.of(service);
    }

    /** A node of feature level 1 cannot decode the request, and so does not answer. */
    private PeerResponse answer(PeerRequest request) {
        requests.incrementAndGet();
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
                PeerDirectory.of(node, new ClusterProperties("test", all), 8080),
                peerClients,
                data,
                "edge"::equals,
                new AtomicInteger(FeatureBound.FIRST));
    }

    private void ask(UpgradeAgreement agreement) {
        int before = requests.get();
        Eventually.until(() -> {
            agreement.tick(true);
            return isCurrent(agreement) || requests.get() > before + 1;
        });
    }

    /** A node that takes more than a second to report its level is refused, and asks again. */
    private void awaitAdmission(UpgradeAgreement agreement) {
        Eventually.until(() -> agreement.mayJoin("127.0.0.1:" + server.port()), "the node may not join");
    }

    private static boolean isCurrent(UpgradeAgreement agreement) {
        return agreement.agreed() == FeatureBound.CURRENT;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLevelOfThePreviousReleaseHoldsUntilTheLastNodeIsUpgraded(boolean hasRecord) throws IOException {
        if (hasRecord) {
            Files.writeString(data.resolve("feature-level"), Integer.toString(FeatureBound.RELEASED));
        }
        level = FeatureBound.RELEASED;
        agreed = 0;
        var agreement = agreement("n2");

        Eventually.until(() -> {
            agreement.tick(true);
            return agreement.reported() == FeatureBound.RELEASED;
        });
        ask(agreement);

        assertThat(agreement.reported()).isEqualTo(FeatureBound.RELEASED);
        assertThat(agreement.isUndecided()).isFalse();
        awaitAdmission(agreement);
        level = FeatureBound.CURRENT;
        Eventually.until(() -> {
            agreement.tick(true);
            return isCurrent(agreement);
        });
        assertThat(data.resolve("feature-level")).hasContent(Integer.toString(FeatureBound.CURRENT));
    }

    @Test
    void agreementWaitsForTheLastNodeAndIsPersisted() {
        var agreement = agreement("n2");
        ask(agreement);
        assertThat(isCurrent(agreement)).isFalse();

        level = FeatureBound.CURRENT;
        ask(agreement);
        Eventually.until(() -> {
            agreement.tick(true);
            return isCurrent(agreement);
        });

        var restarted = agreement("n2");
        server.stop();
        assertThat(restarted.isUndecided()).isTrue();
        Eventually.until(() -> {
            restarted.tick(true);
            return isCurrent(restarted);
        });
    }

    /** All nodes may have been rolled back, and now be upgraded a second time. */
    @Test
    void theRecordedLevelIsDiscardedIfAReachableNodeDoesNotSupportIt() throws IOException {
        Files.writeString(data.resolve("feature-level"), Integer.toString(FeatureBound.CURRENT));
        level = FeatureBound.RELEASED;
        var agreement = agreement("n2");
        assertThat(agreement.agreed()).isEqualTo(FeatureBound.RELEASED);

        Eventually.until(() -> {
            agreement.tick(true);
            return !agreement.isPending();
        });

        assertThat(agreement.reported()).isEqualTo(FeatureBound.RELEASED);
        assertThat(agreement("n2").isUndecided()).isFalse();

        level = FeatureBound.CURRENT;
        Eventually.until(() -> {
            agreement.tick(true);
            return isCurrent(agreement);
        });
    }

    /** The unreachable node may still run the latest release, as n2 has found out. */
    @Test
    void theRecordedLevelIsDiscardedIfAnUpgradedNodeContradictsIt() throws IOException {
        Files.writeString(data.resolve("feature-level"), Integer.toString(FeatureBound.CURRENT));
        level = FeatureBound.CURRENT;
        agreed = FeatureBound.RELEASED;
        var agreement = agreement("n2", "n3");

        Eventually.until(() -> {
            agreement.tick(true);
            return !agreement.isUndecided();
        });

        assertThat(isCurrent(agreement)).isFalse();
    }

    @Test
    void edgeNodeThatIsDownDoesNotDelayTheAgreement() {
        level = FeatureBound.CURRENT;
        var agreement = agreement("n2", "edge");

        Eventually.until(() -> {
            agreement.tick(true);
            return isCurrent(agreement);
        });
    }

    @Test
    void theLatestReleaseCanJoinOnlyBeforeAHigherLevelIsAgreed() {
        var address = "127.0.0.1:" + server.port();
        var agreement = agreement();
        level = FeatureBound.RELEASED - 1;
        assertThat(agreement.mayJoin(address)).isFalse();
        level = FeatureBound.RELEASED;
        awaitAdmission(agreement);

        agreement.tick(true);
        assertThat(isCurrent(agreement)).isTrue();
        assertThat(agreement.mayJoin(address)).isFalse();

        level = FeatureBound.CURRENT;
        awaitAdmission(agreement);
    }

    /** The new node may replace the unreachable node, and must accept what the others accept. */
    @Test
    void aJoiningNodeLearnsTheLevelFromAMemberWhileAnotherIsDown() {
        level = FeatureBound.CURRENT;
        // Only n2 answers.
        var joined = agreement("n2", "n3");
        Eventually.until(() -> {
            joined.tick(true);
            return !joined.isPending();
        });
        assertThat(joined.reported()).isEqualTo(FeatureBound.FIRST);
        assertThat(joined.unconfirmedNodes()).containsExactly("n3");

        agreed = FeatureBound.CURRENT;
        Eventually.until(() -> {
            joined.tick(true);
            return isCurrent(joined);
        });
        assertThat(joined.reported()).isEqualTo(FeatureBound.CURRENT);
    }

    @Test
    void aSingleNodeRaisesTheLevelOnceItKnowsThatItHasNoPeers() {
        var agreement = agreement();

        agreement.tick(false);
        assertThat(isCurrent(agreement)).isFalse();
        agreement.tick(true);
        assertThat(isCurrent(agreement)).isTrue();
    }

    @Test
    void foundedClusterHasTheLevelOfTheReleaseWhileAFounderIsDown() {
        level = FeatureBound.CURRENT;
        agreed = 0;
        // Only n2 answers.
        var founder = agreement("n2", "n3");

        founder.onFounded();

        Eventually.until(() -> {
            founder.tick(true);
            return !founder.isPending();
        });
        assertThat(founder.reported()).isEqualTo(FeatureBound.RELEASED);
        assertThat(agreement("n2", "n3").isBelowRelease()).as("after a restart").isFalse();
    }

    @Test
    void anAgreedLevelNoLongerRequiresAllNodesToBeUp() throws IOException {
        var nodes = new HashMap<String, TestNode>();
        try (var cluster = LocalCluster.open(data, 3, 0).prepare(nodes::put).startAll()) {
            Eventually.until(() -> nodes.values().stream()
                    .allMatch(node -> isCurrent(node.clusterMembership().features())));

            var away = cluster.awaitLeader();
            cluster.stop(away);
            var other = cluster.followers().getFirst();
            cluster.stop(other);
            cluster.start(other);

            cluster.awaitReady(other);
            assertThat(isCurrent(nodes.get(other).clusterMembership().features()))
                    .isTrue();
        }
    }

    /**
     * A partially replayed node registry may lack a node, and the recorded feature level does not cover nodes that
     * joined later.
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
            for (int checks = 0; checks < 10; checks++) {
                clusterMembership.refresh().run();
                pause();
            }
            assertThat(isCurrent(cluster, "n1")).isFalse();

            cluster.start("n2");
            cluster.awaitReady("n1");
            assertThat(isCurrent(cluster, "n1")).isTrue();
        }
    }

    private static boolean isCurrent(LocalCluster cluster, String node) {
        return isCurrent(cluster.raftNode(node).clusterMembership().features());
    }

    private static void pause() {
        try {
            Thread.sleep(100);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
